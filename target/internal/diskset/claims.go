package diskset

import (
	"context"
	"errors"
	"maps"
	"slices"
	"sync"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/replica"
	"github.com/ais/ais/target/internal/holding"
)

// edit gathers the effects on many slots, so that one record serves all that are alike. Nothing else writes a claim or
// drops a slot. Set.writing is held from the reading of the views to the end of commit.
type edit struct {
	set    *Set
	state  *state
	phases [3]map[change]*ais.SlotSet // withdraw, drop, claim
	failed map[int]error              // by disk
}

type change struct {
	disk  int
	claim string
	drop  holding.Counts
}

func (s *Set) edit(st *state) *edit {
	return &edit{set: s, state: st, phases: [3]map[change]*ais.SlotSet{{}, {}, {}}, failed: map[int]error{}}
}

func (e *edit) add(phase int, c change, slots ...ais.Slot) {
	sets := e.phases[phase]
	if sets[c] == nil {
		sets[c] = &ais.SlotSet{}
	}
	for _, slot := range slots {
		sets[c].Add(slot)
	}
}

// do adds the effect on one disk of slots that share a view.
func (e *edit) do(v *View, disk int, effect holding.Effect, slots ...ais.Slot) {
	if !v.Disks[disk].Readable {
		return
	}
	last := v.stored[disk].Claim
	if effect.Drop != 0 {
		if before := effect.Before.Encode(); before != last {
			e.add(0, change{disk: disk, claim: before}, slots...)
			last = before
		}
		e.add(1, change{disk: disk, drop: effect.Drop}, slots...)
	}
	if after := effect.After.Encode(); after != last {
		e.add(2, change{disk: disk, claim: after}, slots...)
	}
}

// commit carries out the effects. A disk that fails gets no later ones.
func (e *edit) commit(ctx context.Context) error {
	ctx = context.WithoutCancel(ctx)
	for phase, changes := range e.phases {
		if len(changes) == 0 {
			continue
		}
		if phase == 1 && !e.state.unsettled() {
			e.set.reading.Lock() // readers of earlier views end; a settled map drops only what none of them counts on
			e.set.version.Add(1)
			e.set.reading.Unlock()
		}
		var mu sync.Mutex
		var all sync.WaitGroup
		touched, skipped := &ais.SlotSet{}, maps.Clone(e.failed)
		for c, slots := range changes {
			for w := range slots {
				touched[w] |= slots[w]
			}
			if skipped[c.disk] == nil {
				all.Go(func() {
					err := e.apply(ctx, c, slots)
					mu.Lock()
					defer mu.Unlock()
					if err != nil {
						e.failed[c.disk] = ais.Errorf(ais.KindOf(err), "mountpath %s: %w", e.state.live[c.disk].Path.Dir, err)
					}
				})
			}
		}
		all.Wait()
		e.set.void(touched)
	}
	if len(e.failed) > 0 {
		e.set.untidy.Store(true)
	}
	return errors.Join(slices.Collect(maps.Values(e.failed))...)
}

func (e *edit) apply(ctx context.Context, c change, slots *ais.SlotSet) error {
	store, m := e.state.stores[c.disk], e.state.m
	if c.drop == 0 {
		return store.Ledger().Write(ctx, c.claim, slots)
	}
	var buckets []ais.BucketID // nil: all
	if c.drop != holding.All {
		upTo := ^ais.MapVersion(0)
		if e.state.common[c.disk].Unsettled {
			upTo = m.Settled() // it has no records of later maps
		}
		if buckets = e.set.opt.Buckets.Within(c.drop, m.Settled(), upTo); len(buckets) == 0 {
			return nil // the records are of deleted buckets, which vacuum removes
		}
	}
	return store.GiveUp(ctx, slots, buckets, e.set.opt.Clock.Moment())
}

// step runs holding.Step on slots. s.writing is held.
func (s *Set) step(ctx context.Context, st *state, slots []ais.Slot, o holding.Occasion) (*edit, error) {
	alike := map[*View][]ais.Slot{}
	for _, slot := range slots {
		v := st.view(slot)
		alike[v] = append(alike[v], slot)
	}
	e, inUse := s.edit(st), s.opt.Buckets.InUse()
	for v, slots := range alike {
		verify := false
		// An earlier release may have reported this node as in sync.
		for disk, effect := range holding.Step(v.Facts, holding.Occasion{InUse: inUse, Next: o.Next, Report: o.Report || v.unmigrated(), Verified: o.Verified}) {
			e.do(v, disk, effect, slots...)
			verify = verify || effect.Verify
		}
		s.resilver.mustVerify(slots, verify)
	}
	return e, e.commit(ctx)
}

// stepAll is step for all slots, after which the disks agree with the settled map.
func (s *Set) stepAll(ctx context.Context, st *state, o holding.Occasion) error {
	e, err := s.step(ctx, st, s.opt.Scope, o)
	var all sync.WaitGroup
	errs := make([]error, len(st.stores))
	for i, store := range st.stores {
		if st.common[i].Unsettled && e.failed[i] == nil {
			all.Go(func() { errs[i] = store.SetSettled(ctx, ais.MapVersion(st.settled())) })
			defer s.stale.Store(true)
		}
	}
	all.Wait()
	return errors.Join(append(errs, err)...)
}

// tidyUp runs the Step that is due, and completes the admission of returning disks. s.arranging is held.
func (s *Set) tidyUp(ctx context.Context) error {
	returning := s.Arrangement().Returning
	if !s.untidy.Swap(false) && len(returning) == 0 {
		return nil
	}
	s.writing.Lock()
	defer s.writing.Unlock()
	st := s.publish(nil, nil)
	if err := s.stepAll(ctx, st, holding.Occasion{Next: st.next()}); err != nil || len(returning) == 0 {
		return err
	}
	err := s.opt.Paths.Admitted(ctx, slices.DeleteFunc(slices.Clone(returning), func(id ais.MountpathID) bool {
		i := slices.Index(st.live, find(st.live, id))
		return st.stores[i] == nil
	}))
	s.rearrange(nil)
	return err
}

// Apply makes the views use a newer map, and drops what it has settled elsewhere. The target must accept no write under
// that map before. Until Start, it only notes the map.
func (s *Set) Apply(ctx context.Context, m *cmap.Map, started bool) error {
	old := s.state()
	shortened := m.Settled() != old.m.Settled() || m.Cut() != old.m.Cut()
	reassigns := len(old.live) > 1 && min(len(m.Members()), m.FewestAlive(m.Version())) < old.most && !samePlacement(old.m, m)
	if !started || !shortened && !reassigns && !old.unsettled() {
		s.publish(m, nil) // so most maps do not wait for a disk that hangs
		return nil
	}
	s.writing.Lock()
	defer s.writing.Unlock()
	o := holding.Occasion{Next: old.next()}
	st := s.draft(m, s.now.Load().layout)
	if reassigns { // a disk is opened before it gets writes, and released after it stops getting them
		defer s.publish(m, nil)
	} else {
		st = s.publish(m, nil)
	}
	err := s.stepAll(ctx, st, o)
	if !st.unsettled() {
		s.complain(ctx, err) // the disks claim less than they could, until the next attempt
		return nil
	}
	return err
}

func samePlacement(old, m *cmap.Map) bool {
	return m.Version() <= old.Version()+1 && slices.EqualFunc(old.Members(), m.Members(), func(a, b *cmap.Node) bool {
		return a.ID == b.ID && a.Zone == b.Zone && a.Weight == b.Weight && a.Capacity == b.Capacity && a.State == b.State
	})
}

// CountsChanged follows a change of the copy counts in use.
func (s *Set) CountsChanged() {
	s.publish(nil, nil)
	s.untidy.Store(true)
	s.standIns.Store(true)
	s.opt.Notify()
}

// Report must succeed before the target reports that it is in sync under a map.
func (s *Set) Report(ctx context.Context, m *cmap.Map) error {
	s.flushCopies(ctx)
	s.writing.Lock()
	defer s.writing.Unlock()
	st := s.state()
	if st.next() != replica.MomentOf(m.Generation(), m.Version()+1) || len(st.arrangement.Returning) > 0 || slices.Contains(st.stores, nil) {
		return ais.Errorf(ais.Unavailable, "the map or the mountpaths have changed")
	}
	return s.stepAll(ctx, st, holding.Occasion{Next: st.next(), Report: true})
}
