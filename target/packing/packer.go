package packing

import (
	"cmp"
	"context"
	"errors"
	"log/slog"
	"slices"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/cmap/invariant"
	"github.com/ais/ais/internal/flow"
	"github.com/ais/ais/mountpath/volume"
	"github.com/ais/ais/target/internal/diskset"
	"github.com/ais/ais/target/internal/neighbor"
	"github.com/ais/ais/target/internal/slots"
	"github.com/ais/ais/target/replica"
)

// Options are the parts of a target that a Packer uses.
type Options struct {
	Self    ais.NodeID
	Maps    *slots.Maps
	Disks   *diskset.Set
	Slots   *slots.Table
	Buckets Buckets
	Home    Home
	Peers   Replicas
	Logger  *slog.Logger
}

// Buckets tells the copy counts of buckets.
type Buckets interface {
	// Copies returns how many replicas hold every record of a bucket.
	Copies(ais.BucketID) int
	// CopiesAt returns the copy count of the records that are stamped under a map version.
	CopiesAt(ais.BucketID, ais.MapVersion) int
}

// Replicas are targets that store the records of a set.
type Replicas interface {
	// Packed makes a target's records point into their set.
	Packed(context.Context, ais.NodeID, *replica.Packed) (*replica.Repointed, error)
	// WherePacked returns the locations of those of the records that are in a set.
	WherePacked(context.Context, ais.NodeID, *replica.Packed) (*replica.Packed, error)
}

// Home is the Packer's own target.
type Home interface {
	Replicas
	// CaughtUp returns the newest map under which it needs no backfill.
	CaughtUp() ais.MapVersion
}

// Packer plans and commits the coded sets of one target. It is safe for concurrent use.
type Packer struct {
	opt   Options
	table table
}

// New returns a Packer without plans.
func New(opt Options) *Packer { return &Packer{opt: opt} }

// Request asks a home to plan a set.
type Request struct {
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

// Plan is what a home has planned. Size is the bytes of each data shard; 0: nothing is left to be packed.
type Plan struct {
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
	urgentPatience = time.Second      // the same, while writes may be waiting
	vacuumLook     = 100 * time.Millisecond
)

// Drop forgets a plan.
func (p *Packer) Drop(set ais.SetID) { p.table.Drop(set) }

// Packable is how many live bytes lie in idle volumes that may have something of a bucket to be packed, and in how many.
func (p *Packer) Packable(bucket ais.BucketID, idle time.Duration) (volumes int, bytes int64) {
	for _, x := range p.packable(bucket, idle) {
		volumes++
		bytes += x.Live
	}
	return volumes, bytes
}

// LongestIdle returns for how long the oldest of the volumes that Packable counts has been idle.
func (p *Packer) LongestIdle(bucket ais.BucketID, idle time.Duration) (longest time.Duration) {
	for _, x := range p.packable(bucket, idle) {
		longest = max(longest, x.Idle)
	}
	return longest
}

func (p *Packer) packable(bucket ais.BucketID, idle time.Duration) (all []volume.Packable) {
	m := p.opt.Maps.Load()
	if idle >= 0 && p.opt.Home.CaughtUp() != m.Version() { // slots that are being backfilled would be passed over
		return nil
	}
	for mount, st := range p.opt.Disks.Serving() {
		for v, x := range st.Uncoded(bucket, idle, idle < 0) {
			if !p.table.Looked(bucket, mount.Path.ID, v, m.Version()) {
				all = append(all, x)
			}
		}
		if !p.repays(idle) {
			continue
		}
		if open := st.Loans().OpenUncoded(bucket); open > 0 {
			all = append(all, volume.Packable{Live: open})
		}
	}
	if len(all) > 0 && p.paused(idle) {
		return nil
	}
	return all
}

func (p *Packer) pooled() bool { return p.opt.Disks.Arrangement().Pooled }

// repays reports whether an automatic run is for the space that it frees on the disks that also take its shards. It
// then takes the open volumes too. With a pool, runs can be urgent for good, and that would keep all volumes small.
func (p *Packer) repays(idle time.Duration) bool { return idle < 0 && !p.pooled() }

// paused reports whether an automatic run would take space instead of freeing it, because the copies that it replaces
// stay for a backup or in a snapshot. An urgent run does not yield to a backup.
func (p *Packer) paused(idle time.Duration) bool {
	return slices.ContainsFunc(p.opt.Disks.Stores(), func(st *volume.Store) bool {
		return idle >= 0 && st.Loans().KeepsHalf() || !p.pooled() && st.Space().Withheld()
	})
}

// spread returns the volume.PlanOptions.Spread with which an automatic set takes no more than the copies that it
// replaces. An eighth is left for the ends of its files. For example, 6+2 replaces three copies: its shards may take 3
// times the bytes of the records, its data shards 2.25 times, and their bodies 1.97 times.
func (p *Packer) spread(r *Request) float64 {
	if r.All || p.pooled() {
		return 0
	}
	data, parity, _ := r.Set.Shape()
	equal := float64((parity+1)*data) / float64(data+parity)
	return max(1, equal*7/8)
}

// Plan plans a set of what is cold in a bucket, of slots whose home this target is.
func (p *Packer) Plan(ctx context.Context, r Request) (*Plan, error) {
	m := p.opt.Maps.Load()
	backfilling := p.opt.Home.CaughtUp() != m.Version()
	urgent := r.Idle < 0 && !r.All // the main pool cannot wait, so the slots that are in sync go ahead
	if backfilling && !urgent {
		return nil, ais.Errorf(ais.StaleMap, "node %s is still backfilling under map %d", p.opt.Self, m.Version())
	}
	data, _, ok := r.Set.Shape()
	if !ok {
		return nil, ais.Errorf(ais.Invalid, "invalid coded set id %s", r.Set)
	}
	w, fresh := p.table.WalkOf(r.Run, r.Bucket)
	w.planning.Lock()
	defer w.planning.Unlock()
	w.partial = w.partial || backfilling
	if fresh {
		if _, err := p.extendWalk(ctx, w, &r, false); err != nil {
			return nil, err
		}
	}
	for waited := time.Duration(0); ; {
		if !r.All && p.paused(r.Idle) {
			w.partial = true
			break
		}
		if plan, err := p.planNext(ctx, w, &r, m, data); plan != nil || err != nil {
			return plan, err
		}
		if !r.All {
			break
		}
		for ; waited < vacuumPatience && p.vacuuming(r.Bucket) && ctx.Err() == nil; waited += vacuumLook {
			_ = flow.Sleep(ctx, vacuumLook) // it moves what is to be packed
		}
		if more, err := p.extendWalk(ctx, w, &r, true); err != nil {
			return nil, err
		} else if !more {
			break
		}
	}
	p.table.Ended(w, m.Version())
	return &Plan{}, nil
}

// planNext plans a set of what a run has still to look at; nil if that is too little. What one disk has left goes into
// a set with the records of the next.
func (p *Packer) planNext(ctx context.Context, w *walk, r *Request, m *cmap.Map, data int) (*Plan, error) {
	plan, spread := new(volume.Plan), p.spread(r)
	for mount, st := range volume.FullestFirst(p.opt.Disks.Serving()) {
		missed := &missedPacks{p: p, m: m, on: st, by: map[ais.NodeID][]replica.Record{}}
		homed := &homeSlots{p: p, m: m, on: mount, copies: p.opt.Buckets.Copies(r.Bucket)}
		looked, err := plan.Gather(ctx, st, volume.PlanOptions{Set: r.Set, Bucket: r.Bucket, Body: r.Size / int64(data), Spread: spread,
			Idle: r.Idle, All: r.All || r.Idle < 0,
			Want:  func(slot ais.Slot) bool { return homed.has(slot) && (r.Below == 0 || int(slot) < r.Below) },
			From:  p.table.Next(w, mount.Path.ID),
			Other: func(slot ais.Slot, reference []byte) { missed.note(ctx, slot, reference) },
			Skip:  func(v ais.VolumeID) bool { return !p.table.Ahead(w, mount.Path.ID, v) }})
		if err != nil {
			return nil, err
		}
		missed.askAll(ctx)
		p.table.Passed(w, mount.Path.ID, looked, plan.Next())
		if !plan.Full() {
			continue
		}
		if planned := p.finish(w, r, plan, spread); planned != nil {
			return planned, nil
		}
		plan = new(volume.Plan)
	}
	if !r.All && p.repays(r.Idle) { // padding stays for good, and the next run soon takes what is left out
		spread = min(spread, volume.EvenSpread)
	}
	return p.finish(w, r, plan, spread), nil
}

// finish keeps a gathered plan. It closes one that is not worth a set, and returns nil.
func (p *Packer) finish(w *walk, r *Request, plan *volume.Plan, spread float64) *Plan {
	if !plan.Finish(spread) {
		return nil
	}
	data, _, _ := r.Set.Shape()
	if !r.All && plan.Bytes() < int64(data)*packLeast {
		plan.Close()
		return nil
	}
	p.table.Planned(w, plan)
	p.table.Add(plan)
	return &Plan{Size: plan.Size(), Records: plan.Records(), Bytes: plan.Bytes()}
}

func (p *Packer) vacuuming(bucket ais.BucketID) bool {
	return slices.ContainsFunc(p.opt.Disks.Stores(), func(st *volume.Store) bool { return st.VacuumingUncoded(bucket) })
}

// extendWalk notes which volumes there are for a run: what is written while it goes on is for the next one. With moved set they are only those
// that vacuum has made since. It reports whether there are any.
func (p *Packer) extendWalk(ctx context.Context, w *walk, r *Request, moved bool) (more bool, err error) {
	stores := p.opt.Disks.Stores()
	err = cmp.Or(flow.Map(len(stores), len(stores), func(i int) error { return stores[i].ListUncoded(ctx, r.Bucket) })...)
	if err != nil {
		return false, err
	}
	if !r.All && p.repays(r.Idle) {
		sealing, cancel := context.WithTimeout(ctx, urgentPatience)
		flow.All(len(stores), stores, func(_ int, st *volume.Store) { _ = st.SealOpen(sealing, false) }) // the next run takes the rest
		cancel()
	}
	for mount, st := range p.opt.Disks.Serving() {
		if r.All {
			sealing, cancel := context.WithTimeout(ctx, openPatience)
			err := st.SealOpen(sealing, moved)
			if cancel(); err != nil && (ctx.Err() != nil || !errors.Is(err, context.DeadlineExceeded)) {
				return false, err
			}
		}
		for v, x := range st.Uncoded(r.Bucket, r.Idle, r.All || r.Idle < 0) {
			if (x.Moved || !moved) && p.table.Extend(w, mount.Path.ID, v) {
				more = true
			}
		}
	}
	return more, nil
}

// missedPacks collects records of which other copies here have no hot one any more, perhaps: who was away when they were packed has not heard of
// it. Their home says where they lie.
type missedPacks struct {
	p  *Packer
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
	q, ask := &replica.Packed{References: x.by[home]}, x.p.opt.Peers.WherePacked
	if home == x.p.opt.Self {
		ask = x.p.opt.Home.WherePacked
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
		x.p.opt.Logger.Warn("cannot release the replicas of erasure-coded objects", "home", home, "err", err)
	}
}

// homeSlots are the slots whose home this target is under a map, whole, and whose first copy here lies on a mountpath.
// Each is judged when a plan first meets it.
type homeSlots struct {
	p      *Packer
	m      *cmap.Map
	on     *diskset.Disk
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
	p := h.p
	if p.opt.Disks.View(slot, h.copies).LeadDisk(h.copies) != h.on {
		return false
	}
	state, view := p.opt.Slots.At(slot).Inspect(h.copies)
	return state.ReadyUnder(h.m) && view.InSync.Has(h.copies)
}

// ReadPlanned reads from a data shard that is planned here, at an offset of the file that it becomes. It is NotFound where the plan
// is not known any more. An empty read only asks whether the plan exists, and does not delay its expiry.
func (p *Packer) ReadPlanned(set ais.SetID, shard int, buf []byte, off int64) error {
	if len(buf) == 0 && p.table.Find(set) != nil {
		return nil
	}
	x := p.table.Use(set)
	if x == nil {
		return ais.Errorf(ais.NotFound, "coded set %s is not planned on this node", set)
	}
	defer p.table.Release(x)
	return x.ReadAt(shard, buf, off)
}

// Commit has the copies of what a set holds lie there: first those of this target, then all others. The set is there, with all of
// its shards. A copy that cannot be told keeps its own bytes, which is never wrong.
func (p *Packer) Commit(ctx context.Context, set ais.SetID) error {
	plan := p.table.Use(set)
	if plan == nil {
		return ais.Errorf(ais.NotFound, "coded set %s is no longer planned on this node", set)
	}
	defer p.table.Release(plan)
	defer p.Drop(set)
	return plan.References(ctx, func(all []volume.Packed) error {
		m := p.opt.Maps.Load()
		others := map[ais.NodeID][]replica.Record{}
		own := make([]replica.Record, len(all))
		for i, x := range all {
			own[i] = x.Reference
			for _, id := range m.Group(x.Slot, p.opt.Buckets.CopiesAt(plan.Bucket(), m.Version())) {
				if id != p.opt.Self {
					others[id] = append(others[id], x.Reference)
				}
			}
		}
		if _, err := p.opt.Home.Packed(ctx, p.opt.Self, &replica.Packed{References: own}); err != nil {
			return err
		}
		invariant.Mark(p.opt.Logger, invariant.Event{Step: invariant.CopiesReplaced, Volume: set.Volume(0)})
		flow.Entries(others, func(id ais.NodeID, refs []replica.Record) {
			for part := range slices.Chunk(refs, packedBatch) {
				if _, err := p.opt.Peers.Packed(ctx, id, &replica.Packed{References: part}); err != nil {
					p.opt.Logger.Warn("cannot release the replicas of erasure-coded objects", "node", id, "objects", len(refs), "err", err)
					return
				}
			}
		})
		return nil
	})
}

// Has reports whether a set is planned, or is being committed.
func (p *Packer) Has(set ais.SetID) bool { return p.table.Find(set) != nil }

// DropAbandoned forgets the plans that no job has used since a call IdleMost ago.
func (p *Packer) DropAbandoned(now time.Time) {
	for _, set := range p.table.Abandoned(now) {
		p.Drop(set)
	}
}
