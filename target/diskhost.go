package target

import (
	"context"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/mountpath"
	"github.com/ais/ais/mountpath/shard"
	"github.com/ais/ais/mountpath/volume"
	"github.com/ais/ais/target/internal/claims"
	"github.com/ais/ais/target/internal/diskset"
	"github.com/ais/ais/target/replica"
)

// diskHost is what a target's disks need of it: the interfaces of diskset.Options.
type diskHost struct{ t *Target }

func (h diskHost) open(ctx context.Context) (*diskset.Set, error) {
	opt := &h.t.opt
	return diskset.Open(ctx, diskset.Options{
		Self: opt.Self, Paths: opt.Disks, Map: opt.Map, Clock: h.t.clock, Scope: h.t.scope,
		Config: opt.Volume, Logger: opt.Logger, Now: opt.Now, Budget: h.t.budget,
		Buckets: h, Slots: h, Resources: h, Signal: h, Node: h,
	})
}

func (h diskHost) Notify() { h.t.news.tell() }

func (h diskHost) Changed() <-chan struct{} { return h.t.news.next() }

func (h diskHost) NewIncarnation(e ais.Epoch) {
	h.t.backfill.Withdraw()
	h.t.opt.OnNewIncarnation(e)
}

func (h diskHost) AllDisksFailed(err error) { h.t.opt.OnLastDiskLost(err) }

func (h diskHost) HoldsShards(id ais.MountpathID) bool { return !h.t.opt.Vacant(id) }

func (h diskHost) WentBack(p *mountpath.Path) bool { return h.t.opt.WentBack(p) }

func (h diskHost) Returned() { h.t.opt.Returned() }

func (h diskHost) Reopens(p *mountpath.Path, status *diskset.Reopening) {
	h.t.opt.Reopens(p, (*Reopening)(status))
}

func (h diskHost) MayResilver() bool { return h.t.opt.Resilvering() }

func (h diskHost) Placement(m *cmap.Map) *cmap.Memo { return h.t.placement(m) }

func (h diskHost) StoreOptions(m *mount) volume.Options {
	t := h.t
	// A store that is made now has lost whatever came to this target before; to a new target nothing did.
	madeAt := ais.MapVersion(0)
	if cluster := t.cluster.Load(); t.opt.Disks.Epoch() > 1 {
		madeAt = ais.MapVersion(replica.MomentOf(cluster.Generation(), cluster.Version()))
	}
	return volume.Options{
		FS: m.Path.FS, Dir: m.Path.Data(), Cluster: t.opt.Disks.Cluster(), Target: t.opt.Disks.Target(), Mountpath: m.Path.ID,
		Witness: m.Path.IdentityFile(),
		Space:   m.Path.Space, Clock: t.clock, Slot: t.slotOf, Copies: func(b ais.BucketID) uint8 { return uint8(t.opt.Copies(b)) },
		MapVersion: madeAt, Shards: t.opt.Shards, Hot: t.opt.Hot, Retains: t.retains, DeferShards: true,
		Coded:  t.opt.Coded,
		Alone:  func() bool { return len(t.cluster.Load().Nodes()) == 1 },
		HasSet: t.opt.Disks.HasSet,
		Disks:  t.opt.Disks.ShardDisks,
		ShardFolder: func() *shard.Folder {
			if t.opt.ShardFolder == nil {
				return nil
			}
			return t.opt.ShardFolder(m.Path.ID)
		},
		Compressed: t.opt.Compressed,
		WriteLists: t.opt.WriteLists,
		CopiesAt:   func(b ais.BucketID, v ais.MapVersion) uint8 { return uint8(t.opt.copiesAt(b, v)) },
		SlowShards: func() bool { return t.opt.Disks.Arrangement().ClosedToShards(m.Path) },
		Logger:     t.opt.Logger, Now: func() int64 { return t.opt.Now().UnixMilli() },
		ClusterNow: func() int64 { return t.opt.Latest().UnixMilli() },
		Stores:     func() int { return len(t.opt.Disks.Paths()) }, Memory: t.opt.Memory, Index: t.opt.Index,
		Opened: func(r volume.Reach) { t.opt.Opened(m.Path.ID, r) },
		Events: func(e volume.Event) {
			if e.Kind == volume.EventCorruptRead && e.Name != "" {
				t.healLater(m, t.slotOf(e.Bucket, e.Name))
			}
			t.opt.Events(m.Path.ID, e)
		},
	}
}

func (h diskHost) Multiplier() int { return max(1, h.t.opt.Filling().Multiplier) }

func (h diskHost) InUse() claims.Counts { return countSet(h.t.classes()) }

func countSet(classes []int) (counts claims.Counts) {
	for _, c := range classes {
		counts |= 1 << c
	}
	return counts
}

func (h diskHost) Within(counts claims.Counts, from, to ais.MapVersion) (ids []ais.BucketID) {
	for _, b := range h.t.opt.Buckets() {
		if claims.Counts(h.t.opt.countsOf(b.ID, from, to))&^counts == 0 {
			ids = append(ids, b.ID)
		}
	}
	return ids
}

func (h diskHost) Rewritten(after, upTo ais.MapVersion) (counts claims.Counts) {
	for _, history := range h.t.opt.Histories() {
		if era := history.Live(upTo)[0]; era.Done > after {
			counts |= 1 << era.Copies
		}
	}
	return counts
}

func (h diskHost) EverConverted(from, to ais.MapVersion) map[ais.BucketID]int {
	highest := map[ais.BucketID]int{}
	for id := range h.t.opt.Histories() {
		highest[id] = claims.Counts(h.t.opt.countsOf(id, from, to)).Highest()
	}
	return highest
}

func (h diskHost) Converted(counts claims.Counts) (related claims.Counts) {
	for id := range h.t.opt.Histories() {
		if all := claims.Counts(h.t.opt.countsOf(id, 0, ^ais.MapVersion(0))); all&counts != 0 {
			related |= all
		}
	}
	return related
}

func (h diskHost) CountOf(it *volume.Item) int {
	if h.t.liveCounts(it.Bucket)&(1<<it.Copies) == 0 {
		return h.t.opt.Copies(it.Bucket)
	}
	return int(it.Copies)
}

func (h diskHost) Incomplete(st *volume.Store, copies int) bool {
	return st != nil && st.Incomplete(func(b ais.BucketID) bool { return copies == 0 || h.t.liveCounts(b)&(1<<copies) != 0 })
}

func (h diskHost) Withholds(b ais.BucketID) bool { return h.t.opt.Withholds(b) }

func (h diskHost) HoldersAnswer(ctx context.Context) bool { return h.t.opt.HoldersAnswer(ctx) }

func (h diskHost) Interrupt(slot ais.Slot) { h.t.slots.Interrupt(slot) }

func (h diskHost) AwaitWrites(ctx context.Context, slot ais.Slot, items []volume.Item) error {
	return h.t.slots.At(slot).AwaitWrites(ctx, items)
}

func (h diskHost) Heal(ctx context.Context, m *mount, slot ais.Slot) error {
	_, err := h.t.healRead(ctx, m, slot)
	return err
}

func (h diskHost) WhileMarked(ctx context.Context, repair func(store *volume.Store, gone bool)) error {
	return h.t.relinker.WhileMarked(ctx, repair)
}

func (h diskHost) Watermark(lead *volume.Store, slot ais.Slot, copies int) ais.Stamp {
	return h.t.slots.At(slot).Watermark(lead, copies)
}

func (h diskHost) Freeze(ctx context.Context, moving []ais.Slot) ([]ais.Slot, func()) {
	frozen, thaw := h.t.slots.Freeze(ctx, moving)
	return frozen, func() {
		thaw()
		h.t.news.tell()
	}
}
