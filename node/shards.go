package node

import (
	"context"
	"io"
	"slices"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/ais/ais"
	"github.com/ais/ais/api"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/coded"
	"github.com/ais/ais/control"
	"github.com/ais/ais/internal/program/budget"
	"github.com/ais/ais/internal/redundancy/reclaim"
	"github.com/ais/ais/mountpath"
	"github.com/ais/ais/shard"
	"github.com/ais/ais/volume"
)

// openCoded makes this node's part in coded sets. What lies here of them comes with the mountpaths.
func (n *node) openCoded() {
	o := coded.Options{Self: n.record.Node, Network: n.network, Find: n.book.Find, Map: func() *cmap.Map { return n.replica.View().Map() },
		Lease: n.leased, Bandwidth: func() int64 { return n.configured().Get(control.RebalanceBandwidth).Size() }, Logger: n.log,
		Compress: func() bool { return n.dispatch.Filling().Compress }}
	n.reclaim = &reclaim.Rules{View: n.replica.View, Lease: n.leased,
		Stores:  func() (reclaim.Stores, error) { return n.holds() },
		Merging: func(set ais.SetID) bool { return n.merges.Find(set) != nil },
		Reports: func(ctx context.Context, m *cmap.Map) map[ais.NodeID]*api.NodeReport {
			return askTargets(ctx, m, peers{n}.Node)
		},
		Walk: func(ctx context.Context, v ais.VolumeID, size int64, visit func(ais.Slot, ais.Stamp) bool) error {
			return volume.WalkShard(packed{ctx, n.coded, n.reclaim}, v, size, visit)
		}}
	if n.cfg.Roles.Has(ais.RoleTarget) {
		o.Home, o.MayRefer = codedHome{n, n.reclaim}, n.reclaim.MayRefer
	}
	n.coded = coded.New(o)
	n.reclaim.Sets = n.coded
	n.metrics.MustRegister(codedMetrics{n.coded})
}

// codedHome is what the stores of this node know of coded sets. It implements coded.Home.
type codedHome struct {
	*node
	*reclaim.Rules
}

// ReadPlanned implements coded.Home.
func (n codedHome) ReadPlanned(set ais.SetID, shard int, p []byte, off int64) error {
	if m := n.merges.Find(set); m != nil {
		return m.ReadAt(shard, p, off)
	}
	t, err := n.holds()
	if err != nil {
		return err
	}
	return t.ReadPlanned(set, shard, p, off)
}

// packed is how stores read what is packed. It implements volume.Shards.
type packed struct {
	ctx   context.Context // of the node: a read of a store has none
	sets  *coded.Sets
	rules *reclaim.Rules
}

// openLocated returns proxy.Config.OpenLocated. Only targets may read shards.
func (n *node) openLocated(ctx context.Context) func([]byte) (io.ReadCloser, int64, error) {
	if !n.cfg.Roles.Has(ais.RoleTarget) {
		return nil
	}
	shards := packed{ctx: context.WithoutCancel(ctx), sets: n.coded, rules: n.reclaim}
	return func(located []byte) (io.ReadCloser, int64, error) { return volume.OpenLocated(shards, located) }
}

// packedMax is how long a store waits for a range of a shard.
const packedMax = 20 * time.Second

// ReadShard implements volume.Shards.
func (p packed) ReadShard(v ais.VolumeID, b []byte, off int64) error {
	ctx, cancel := context.WithTimeout(p.ctx, packedMax)
	defer cancel()
	return p.sets.ReadShard(ctx, v, b, off)
}

// ReadShardRaw implements volume.RawShards.
func (p packed) ReadShardRaw(v ais.VolumeID, b []byte, off int64) error {
	ctx, cancel := context.WithTimeout(p.ctx, packedMax)
	defer cancel()
	return p.sets.ReadShardRaw(ctx, v, b, off)
}

// Hold implements volume.Shards.
func (p packed) Hold(ctx context.Context, set ais.SetID) error { return p.rules.Hold(ctx, set) }

// shelves are the folders of the mountpaths that serve. One goroutine uses them: that which opens the node, then followShards.
type shelves struct {
	folders map[*mountpath.Path]*shard.Folder
	told    []coded.Shelf // what was last said of them
}

// openShards opens what lies here of coded sets. It comes before the stores: their rows may point to shards of other nodes, which
// start at the same time.
func (n *node) openShards() {
	n.closers = append(n.closers, func() error {
		for _, f := range n.shelves.folders {
			f.Close()
		}
		return nil
	})
	n.arrangeShards()
}

// followShards has folders come and go with the mountpaths.
func (n *node) followShards(ctx context.Context) error {
	for {
		changed := n.target.Changed()
		n.arrangeShards()
		select {
		case <-changed:
		case <-ctx.Done():
			return nil
		}
	}
}

func (n *node) arrangeShards() {
	var all []coded.Shelf
	there := map[*mountpath.Path]*shard.Folder{}
	for _, p := range n.disks.Paths() {
		if !p.State().Readable() || p.Err() != nil {
			continue
		}
		f := n.shelves.folders[p]
		if f == nil {
			var err error
			if f, err = shard.Open(shard.Options{FS: p.FS, Dir: p.Data(), Cluster: n.disks.Cluster(), Space: p.Space, OpenFiles: n.shardFiles}); err != nil {
				n.log.Error("shards of coded sets cannot be read", "mountpath", p.Dir, "err", err)
				continue
			}
		}
		there[p] = f
		all = append(all, coded.Shelf{Mountpath: p.ID, Folder: f, Leaving: p.State() != mountpath.Enabled,
			Filesystem: p.Filesystem()})
	}
	if n.shelves.folders != nil && slices.Equal(all, n.shelves.told) {
		return
	}
	n.coded.Arrange(all)
	for p, f := range n.shelves.folders {
		if there[p] == nil {
			f.Close()
		}
	}
	n.shelves = shelves{there, all}
}

// reportShards says what lies here of coded sets.
func (n *node) reportShards() *api.Shards {
	out := &api.Shards{}
	for _, h := range n.coded.Holdings() {
		out.Shards += int64(h.Shards)
	}
	if due, known := n.coded.Due(); known {
		out.Due = new(int64(due))
	}
	return out
}

// codedMetrics shows Prometheus what is done with coded sets.
type codedMetrics struct{ *coded.Sets }

type codedMetric struct {
	name, help string
	value      func(*coded.Counts) int64
}

func codedMetricTable() []codedMetric {
	return []codedMetric{
		{"reads_total", "Shard ranges read for clients.", func(c *coded.Counts) int64 { return c.Reads }},
		{"reads_here_total", "Shard ranges read for clients from this node's own disks.", func(c *coded.Counts) int64 { return c.ReadsHere }},
		{"reads_rebuilt_total", "Shard ranges reconstructed from other shards because theirs was lost, damaged or slow.", func(c *coded.Counts) int64 { return c.Rebuilt }},
		{"reads_late_total", "Shard ranges whose shard responded slowly.", func(c *coded.Counts) int64 { return c.Late }},
		{"read_bytes_total", "Bytes of shard ranges read for clients.", func(c *coded.Counts) int64 { return c.ReadBytes }},
		{"sets_encoded_total", "Coded sets whose parity this node computed.", func(c *coded.Counts) int64 { return c.Encoded }},
		{"encoded_bytes_total", "Bytes of data shards read to compute parity.", func(c *coded.Counts) int64 { return c.EncodedIn }},
		{"shards_moved_total", "Shards moved from this node to their assigned place.", func(c *coded.Counts) int64 { return c.Moved }},
		{"shards_mended_total", "Lost or damaged shards that this node rebuilt.", func(c *coded.Counts) int64 { return c.Mended }},
		{"shards_freed_total", "Shards deleted on this node because their set was no longer used.", func(c *coded.Counts) int64 { return c.Freed }},
		{"moved_bytes_total", "Bytes of shards moved or rebuilt.", func(c *coded.Counts) int64 { return c.MovedBytes }},
	}
}

func (m codedMetric) describe() *prometheus.Desc {
	return prometheus.NewDesc("ais_coded_"+m.name, m.help, nil, nil)
}

func shardsDesc() *prometheus.Desc {
	return prometheus.NewDesc("ais_mountpath_shards", "Erasure-coded shards stored on the disk.", []string{"mountpath"}, nil)
}

// Describe implements prometheus.Collector.
func (codedMetrics) Describe(ch chan<- *prometheus.Desc) {
	ch <- shardsDesc()
	for _, m := range codedMetricTable() {
		ch <- m.describe()
	}
}

// Collect implements prometheus.Collector.
func (s codedMetrics) Collect(ch chan<- prometheus.Metric) {
	for _, h := range s.Holdings() {
		ch <- prometheus.MustNewConstMetric(shardsDesc(), prometheus.GaugeValue, float64(h.Shards), h.Mountpath.String())
	}
	c := s.Counts()
	for _, m := range codedMetricTable() {
		ch <- prometheus.MustNewConstMetric(m.describe(), prometheus.CounterValue, float64(m.value(&c)))
	}
}

// shardFiles returns how many shards a mountpath may keep open. Shards get the quarter of the budget that volumes leave.
func (n *node) shardFiles() int { return budget.VolumeFiles() / 4 / max(1, len(n.disks.Paths())) }
