package target

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/internal/flow"
	"github.com/ais/ais/mountpath/volume"
	"github.com/ais/ais/target/internal/neighbor"
	"github.com/ais/ais/target/internal/packing"
	"github.com/ais/ais/target/replica"
)

// Packing is the home's part in making coded sets: it says what is to lie in one, lets a runner read that, and has all copies know
// when it does. What is planned is forgotten with the process; nothing of it counts before CommitPack.

// PackRequest asks a home to plan a set.
type PackRequest struct {
	Run    string // of the job: what was there when it began is packed
	Bucket ais.BucketID
	Set    ais.SetID
	Size   int64         // the most bytes of all data shards together
	Idle   time.Duration // for how long full volumes have had to lie still, or AllClosed
	All    bool          // whatever there is: open volumes are sealed for it
	Below  int           // if not 0, only slots with lower numbers are packed
}

// AllClosed in place of an idle time selects every volume that takes no more writes, full or not. So does any negative time.
const AllClosed time.Duration = -1

// PackPlan is what a home has planned. Size is the bytes of each data shard; 0: nothing is left to be packed.
type PackPlan struct {
	Size    int64 `json:"size"`
	Records int   `json:"records"`
	Bytes   int64 `json:"bytes"` // of the records
}

// Bounds of plans.
const (
	packLeast   = 64 << 10 // bytes of each data shard, below which files cost more than packing saves, unless all is asked for
	packedBatch = 2048     // references in one message

	vacuumPatience = time.Minute      // for vacuums that are under way when all is to be packed
	openPatience   = 15 * time.Second // for a volume with a write that its replicas have not taken, perhaps for lack of space
	vacuumLook     = 100 * time.Millisecond
)

// DropPack forgets a plan.
func (t *Target) DropPack(set ais.SetID) { t.packs.Drop(set) }

// Packable is how many live bytes lie in idle volumes that may have something of a bucket to be packed, and in how many.
func (t *Target) Packable(bucket ais.BucketID, idle time.Duration) (volumes int, bytes int64) {
	for _, x := range t.packable(bucket, idle) {
		volumes++
		bytes += x.Live
	}
	return volumes, bytes
}

// LongestIdle returns for how long the oldest of the volumes that Packable counts has been idle.
func (t *Target) LongestIdle(bucket ais.BucketID, idle time.Duration) (longest time.Duration) {
	for _, x := range t.packable(bucket, idle) {
		longest = max(longest, x.Idle)
	}
	return longest
}

func (t *Target) packable(bucket ais.BucketID, idle time.Duration) (all []volume.Packable) {
	m := t.cluster.Load()
	if idle >= 0 && t.CaughtUp() != m.Version() { // slots that are being backfilled would be passed over
		return nil
	}
	for mount, st := range t.disks.Serving() {
		for v, x := range st.Uncoded(bucket, idle, idle < 0) {
			if !t.packs.Looked(bucket, mount.Path.ID, v, m.Version()) {
				all = append(all, x)
			}
		}
	}
	return all
}

// Pack plans a set of what is cold in a bucket, of slots whose home this target is.
func (t *Target) Pack(ctx context.Context, r PackRequest) (*PackPlan, error) {
	m := t.cluster.Load()
	backfilling := t.CaughtUp() != m.Version()
	urgent := r.Idle < 0 && !r.All // the main pool cannot wait, so the slots that are in sync go ahead
	if backfilling && !urgent {
		return nil, ais.Errorf(ais.StaleMap, "node %s is still backfilling under map %d", t.opt.Self, m.Version())
	}
	data, _, ok := r.Set.Shape()
	if !ok {
		return nil, ais.Errorf(ais.Invalid, "invalid coded set id %s", r.Set)
	}
	w, fresh := t.packs.WalkOf(r.Run, r.Bucket)
	w.Planning.Lock()
	defer w.Planning.Unlock()
	w.Partial = w.Partial || backfilling
	if fresh {
		if _, err := t.extendWalk(ctx, w, &r, false); err != nil {
			return nil, err
		}
	}
	for waited := time.Duration(0); ; {
		if plan, err := t.planNext(ctx, w, &r, m, data); plan != nil || err != nil {
			return plan, err
		}
		if !r.All {
			break
		}
		for ; waited < vacuumPatience && t.vacuuming(r.Bucket) && ctx.Err() == nil; waited += vacuumLook {
			_ = flow.Sleep(ctx, vacuumLook) // it moves what is to be packed
		}
		if more, err := t.extendWalk(ctx, w, &r, true); err != nil {
			return nil, err
		} else if !more {
			break
		}
	}
	t.packs.Ended(w, m.Version())
	return &PackPlan{}, nil
}

// planNext plans a set of what a run has still to look at; nil if that is too little.
func (t *Target) planNext(ctx context.Context, w *packing.Walk, r *PackRequest, m *cmap.Map, data int) (*PackPlan, error) {
	for mount, st := range volume.FullestFirst(t.disks.Serving()) {
		missed := &missedPacks{t: t, m: m, on: st, by: map[ais.NodeID][]replica.Record{}}
		slots := &homeSlots{t: t, m: m, on: mount, copies: t.opt.Copies(r.Bucket)}
		plan, looked, err := st.Plan(ctx, volume.PlanOptions{Set: r.Set, Bucket: r.Bucket, Body: r.Size / int64(data), Idle: r.Idle, All: r.All || r.Idle < 0,
			Want:  func(slot ais.Slot) bool { return slots.has(slot) && (r.Below == 0 || int(slot) < r.Below) },
			From:  t.packs.Next(w, mount.Path.ID),
			Other: func(slot ais.Slot, reference []byte) { missed.note(ctx, slot, reference) },
			Skip:  func(v ais.VolumeID) bool { return !t.packs.Ahead(w, mount.Path.ID, v) }})
		if err != nil {
			return nil, err
		}
		missed.askAll(ctx)
		t.packs.Passed(w, mount.Path.ID, looked)
		if plan == nil {
			continue
		} else if !r.All && plan.Bytes() < int64(data)*packLeast {
			plan.Close()
			continue
		}
		t.packs.Planned(w, mount.Path.ID, plan)
		t.packs.Add(plan)
		return &PackPlan{Size: plan.Size(), Records: plan.Records(), Bytes: plan.Bytes()}, nil
	}
	return nil, nil
}

func (t *Target) vacuuming(bucket ais.BucketID) bool {
	return slices.ContainsFunc(t.disks.Stores(), func(st *volume.Store) bool { return st.VacuumingUncoded(bucket) })
}

// extendWalk notes which volumes there are for a run: what is written while it goes on is for the next one. With moved set they are only those
// that vacuum has made since. It reports whether there are any.
func (t *Target) extendWalk(ctx context.Context, w *packing.Walk, r *PackRequest, moved bool) (more bool, err error) {
	stores := t.disks.Stores()
	err = cmp.Or(flow.Map(len(stores), len(stores), func(i int) error { return stores[i].ListUncoded(ctx, r.Bucket) })...)
	if err != nil {
		return false, err
	}
	for mount, st := range t.disks.Serving() {
		if r.All {
			sealing, cancel := context.WithTimeout(ctx, openPatience)
			err := st.SealOpen(sealing, moved)
			if cancel(); err != nil && (ctx.Err() != nil || !errors.Is(err, context.DeadlineExceeded)) {
				return false, err
			}
		}
		for v, x := range st.Uncoded(r.Bucket, r.Idle, r.All || r.Idle < 0) {
			if (x.Moved || !moved) && t.packs.Extend(w, mount.Path.ID, v) {
				more = true
			}
		}
	}
	return more, nil
}

// missedPacks collects records of which other copies here have no hot one any more, perhaps: who was away when they were packed has not heard of
// it. Their home says where they lie.
type missedPacks struct {
	t  *Target
	m  *cmap.Map
	on *volume.Store
	by map[ais.NodeID][]replica.Record
}

func (x *missedPacks) note(ctx context.Context, slot ais.Slot, reference []byte) {
	home, ok := x.m.Home(slot)
	if !ok {
		return
	}
	if x.by[home] = append(x.by[home], reference); len(x.by[home]) == packedBatch {
		x.ask(ctx, home)
	}
}

func (x *missedPacks) askAll(ctx context.Context) {
	for home := range x.by {
		x.ask(ctx, home)
	}
}

// ask has what a home has packed lie there for the copy here, too. If that fails it keeps its own bytes, which is never wrong.
func (x *missedPacks) ask(ctx context.Context, home ais.NodeID) {
	q, ask := &replica.Packed{References: x.by[home]}, x.t.opt.Peers.WherePacked
	if home == x.t.opt.Self {
		ask = x.t.WherePacked
	}
	x.by[home] = nil
	if len(q.References) == 0 {
		return
	}
	packed, err := ask(ctx, home, q)
	if err == nil && len(packed.References) > 0 {
		err = x.on.Take(ctx, neighbor.Plain(packed.References), volume.TakeOptions{Held: true})
	}
	if err != nil {
		x.t.opt.Logger.Warn("cannot release the replicas of erasure-coded objects", "home", home, "err", err)
	}
}

// WherePacked answers a copy that may have missed that records were packed.
func (t *Target) WherePacked(_ context.Context, _ ais.NodeID, q *replica.Packed) (*replica.Packed, error) {
	by := map[*volume.Store][][]byte{}
	for _, r := range q.References {
		slot, err := volume.PackedAt(r)
		if err != nil {
			return nil, err
		}
		if st := t.disks.View(slot, 1).LeadDisk(1).Store(); st != nil {
			by[st] = append(by[st], r)
		}
	}
	answer := &replica.Packed{}
	for st, refs := range by {
		packed, err := st.PackedOf(refs)
		if err != nil {
			return nil, err
		}
		for _, r := range packed {
			answer.References = append(answer.References, r)
		}
	}
	return answer, nil
}

// homeSlots are the slots whose home this target is under a map, whole, and whose first copy here lies on a mountpath.
// Each is judged when a plan first meets it.
type homeSlots struct {
	t      *Target
	m      *cmap.Map
	on     *mount
	copies int

	judged, found ais.SlotSet
}

func (h *homeSlots) has(slot ais.Slot) bool {
	if !h.judged.Has(slot) && h.judge(slot) {
		h.found.Add(slot)
	}
	h.judged.Add(slot)
	return h.found.Has(slot)
}

func (h *homeSlots) judge(slot ais.Slot) bool {
	t := h.t
	if t.disks.View(slot, h.copies).LeadDisk(h.copies) != h.on {
		return false
	}
	state, view := t.slots.At(slot).Inspect(h.copies)
	return state.ReadyUnder(h.m) && view.InSync.Has(h.copies)
}

// ReadPlanned reads from a data shard that is planned here, at an offset of the file that it becomes. It is NotFound where the plan
// is not known any more. An empty read only asks whether the plan exists, and does not delay its expiry.
func (t *Target) ReadPlanned(set ais.SetID, shard int, p []byte, off int64) error {
	if len(p) == 0 && t.packs.Find(set) != nil {
		return nil
	}
	x := t.packs.Use(set)
	if x == nil {
		return ais.Errorf(ais.NotFound, "coded set %s is not planned on this node", set)
	}
	defer t.packs.Release(x)
	return x.ReadAt(shard, p, off)
}

// CommitPack has the copies of what a set holds lie there: first those of this target, then all others. The set is there, with all of
// its shards. A copy that cannot be told keeps its own bytes, which is never wrong.
func (t *Target) CommitPack(ctx context.Context, set ais.SetID) error {
	plan := t.packs.Use(set)
	if plan == nil {
		return ais.Errorf(ais.NotFound, "coded set %s is no longer planned on this node", set)
	}
	defer t.packs.Release(plan)
	defer t.DropPack(set)
	return plan.References(ctx, func(all []volume.Packed) error {
		m := t.cluster.Load()
		others := map[ais.NodeID][]replica.Record{}
		own := make([]replica.Record, len(all))
		for i, x := range all {
			own[i] = x.Reference
			for _, id := range m.Group(x.Slot, t.opt.copiesAt(plan.Bucket(), m.Version())) {
				if id != t.opt.Self {
					others[id] = append(others[id], x.Reference)
				}
			}
		}
		if _, err := t.Packed(ctx, t.opt.Self, &replica.Packed{References: own}); err != nil {
			return err
		}
		flow.Entries(others, func(id ais.NodeID, refs []replica.Record) {
			for part := range slices.Chunk(refs, packedBatch) {
				if _, err := t.opt.Peers.Packed(ctx, id, &replica.Packed{References: part}); err != nil {
					t.opt.Logger.Warn("cannot release the replicas of erasure-coded objects", "node", id, "objects", len(refs), "err", err)
					return
				}
			}
		})
		return nil
	})
}

// Packed repoints what is held here of records that lie in a coded set, too.
func (t *Target) Packed(ctx context.Context, _ ais.NodeID, q *replica.Packed) (*replica.Repointed, error) {
	t.disks.Pin()
	defer t.disks.Unpin()
	to := map[*volume.Store][][]byte{}
	for _, r := range q.References {
		slot, err := volume.PackedAt(r)
		if err != nil {
			return nil, err
		}
		for _, mount := range t.disks.Holders(slot) {
			if st := mount.Store(); st != nil {
				to[st] = append(to[st], r)
			}
		}
	}
	done := make(chan error, len(to))
	for st, refs := range to {
		go func() { done <- t.repoint(ctx, st, refs) }()
	}
	var first error
	for range to {
		first = cmp.Or(first, <-done)
	}
	if first != nil {
		return nil, first
	}
	return &replica.Repointed{}, nil
}

// repoint needs no flush of the index: a location list is a synced record, and vacuum flushes before it removes a replica.
// Only a list without heads is flushed, because its replay would need the shard.
func (t *Target) repoint(ctx context.Context, st *volume.Store, references [][]byte) error {
	bare := t.opt.BareLists != nil && t.opt.BareLists()
	err := st.Take(ctx, references, volume.TakeOptions{Held: true})
	if !bare {
		return err
	}
	return cmp.Or(err, st.Flush())
}

// Stores returns the stores that are in service.
func (t *Target) Stores() map[ais.MountpathID]*volume.Store {
	all := map[ais.MountpathID]*volume.Store{}
	for m, st := range t.disks.Serving() {
		all[m.Path.ID] = st
	}
	return all
}
