package target

import (
	"context"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/transport"
	"github.com/ais/ais/mountpath"
	"github.com/ais/ais/mountpath/shard"
	"github.com/ais/ais/target/erasure"
	"github.com/ais/ais/target/packing"
)

// townCoder is a citizen's part in coded sets, for one process life. It is wired as package node does it, but it
// maintains its shards only when the test says so.
type townCoder struct {
	*erasure.Sets
	c     *citizen
	disks *mountpath.Set

	mu      sync.Mutex
	folders map[*mountpath.Path]*shard.Folder
}

func newTownCoder(c *citizen, o *Options, mux *transport.Mux, end *transport.Endpoint) *townCoder {
	x := &townCoder{c: c, disks: o.Disks, folders: map[*mountpath.Path]*shard.Folder{}}
	x.Sets = erasure.New(erasure.Options{Self: c.id, Network: end, Lease: o.Lease, Home: x, Map: c.w.Newest,
		Find: func(id ais.NodeID) (string, bool) { return fmt.Sprintf("node%d:1", id), true }})
	x.Serve(mux, func(transport.Peer) error { return nil })
	x.arrange()
	o.Shards = townShards{x}
	return x
}

func (x *townCoder) arrange() {
	x.mu.Lock()
	defer x.mu.Unlock()
	var shelves []erasure.Shelf
	for _, p := range x.disks.Paths() {
		if !p.State().Readable() || p.Err() != nil {
			continue
		}
		if x.folders[p] == nil {
			o := shard.Options{FS: p.FS, Dir: p.Data(), Cluster: 1, Space: p.Space}
			f, err := shard.Open(o)
			if err != nil {
				panic(err)
			}
			x.folders[p] = f
		}
		shelves = append(shelves, erasure.Shelf{Mountpath: p.ID, Folder: x.folders[p]})
	}
	x.Arrange(shelves)
}

func (x *townCoder) ReadPlanned(set ais.SetID, i int, p []byte, off int64) error {
	return x.c.now().Packer().ReadPlanned(set, i, p, off)
}

func (x *townCoder) Refers(sets []ais.SetID) []bool {
	if t := x.c.now(); t != nil {
		return t.Refers(sets)
	}
	return slices.Repeat([]bool{true}, len(sets))
}

// pack erasure-codes the objects of which the citizen is the home, as far as the cluster can take the sets.
func (x *townCoder) pack(ctx context.Context, b ais.BucketID, p ais.Policy) {
	t, run := x.c.now(), time.Now().String()
	for {
		set := x.NewSet(p.Data, p.Parity)
		plan, err := t.Packer().Plan(ctx, packing.Request{Run: run, Bucket: b, Set: set, Size: 4 << 20, All: true})
		if err != nil || plan.Size == 0 {
			return
		}
		if x.Encode(ctx, erasure.Plan{Set: set, Home: x.c.id, Size: plan.Size}, nil) != nil || t.Packer().Commit(ctx, set) != nil {
			t.Packer().Drop(set)
			return
		}
	}
}

type townShards struct{ x *townCoder }

func (s townShards) ReadShard(v ais.VolumeID, p []byte, off int64) error {
	return s.x.ReadShard(s.x.c.w.ctx, v, p, off)
}

func (s townShards) Hold(ctx context.Context, set ais.SetID) error {
	data, _, _ := set.Shape()
	return s.x.Confirm(ctx, set, data)
}
