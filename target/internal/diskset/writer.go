package diskset

import (
	"context"
	"errors"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/internal/flow"
	"github.com/ais/ais/target/internal/claims"
)

// flushPatience bounds the wait for the flush of one disk, which may hang.
const flushPatience = 5 * time.Second

// claimWriter keeps the stored claims in step with the map, the layout and the copies that were made.
type claimWriter struct {
	opt   *Options
	views *views

	writing longLock     // held while claims or the order of a slot change
	mapping longLock     // held to change the map without writing. A holder of both keeps the map as it is
	reading sync.RWMutex // held for reading between Set.Pin and Set.Unpin

	stepDue atomic.Bool // some slot may need a Step that no event will bring
	// unverified are the slots whose outdated records wait for a pass of the resilver, also if nothing is to move.
	unverified sharedSlots
}

// applyMap is Set.Apply after the start.
func (w *claimWriter) applyMap(ctx context.Context, m *cmap.Map) error {
	old := w.views.current()
	historyTrimmed := m.Settled() != old.m.Settled() || m.Cut() != old.m.Cut()
	reassigns := mayReassignDisks(old, m)
	if !historyTrimmed && !reassigns && !old.unsettled() {
		w.mapping.Lock()
		defer w.mapping.Unlock()
		w.views.publishMap(m) // without w.writing, so most maps do not wait for a disk that hangs
		return nil
	}

	w.writing.Lock()
	defer w.writing.Unlock()
	var st *state
	if reassigns { // a disk must be open before it gets writes, so the map is published after the step
		st = w.views.draft(m, w.views.layout())
		defer w.views.publishMap(m)
	} else {
		st = w.views.publishMap(m)
	}
	err := w.stepAll(ctx, st, claims.Occasion{Next: old.next()})
	if st.unsettled() {
		return err
	}
	w.logFailure(ctx, err) // the disks claim less than they could, until the next attempt
	return nil
}

// mayReassignDisks reports whether a map can make further disks get a slot's writes, in place of missing nodes.
func mayReassignDisks(old *state, m *cmap.Map) bool {
	if len(old.live) < 2 {
		return false
	}
	nodes := min(len(m.Members()), m.FewestAlive(m.Version()))
	return nodes < old.most && !samePlacement(old.m, m)
}

func samePlacement(old, m *cmap.Map) bool {
	if m.Version() > old.Version()+1 {
		return false // a map in between may have differed
	}
	return slices.EqualFunc(old.Members(), m.Members(), func(a, b *cmap.Node) bool {
		return a.ID == b.ID && a.Zone == b.Zone && a.Weight == b.Weight && a.Capacity == b.Capacity && a.State == b.State
	})
}

// report is Set.Report.
func (w *claimWriter) report(ctx context.Context, m *cmap.Map) error {
	w.flushCopies(ctx)
	w.writing.Lock()
	defer w.writing.Unlock()
	st := w.views.current()
	sameMap := st.m.Generation() == m.Generation() && st.m.Version() == m.Version()
	if !sameMap || st.anyReturning() || !st.allServing() {
		return ais.Errorf(ais.Unavailable, "the map or the mountpaths have changed")
	}
	return w.stepAll(ctx, st, claims.Occasion{Next: st.next(), Report: true})
}

// flushCopies makes the indexes cover what was copied to their disks. No later record proves that the last copies were
// synced, so after a crash their damage would pass for a torn write, and the disk would keep its claim without them.
func (w *claimWriter) flushCopies(ctx context.Context) {
	for d, store := range w.views.serving() {
		due := d.unflushed.Swap(false)
		if !due {
			continue
		}
		done := make(chan struct{})
		go func() {
			defer close(done)
			w.logFailure(ctx, store.Flush())
		}()
		flow.Pause(ctx, flushPatience, done)
	}
}

// scheduleStep makes the next stepIfDue run. It does not wake the background work.
func (w *claimWriter) scheduleStep() { w.stepDue.Store(true) }

// stepIfDue runs a scheduled Step, and completes the admission of returning disks. The arranging lock is held.
func (w *claimWriter) stepIfDue(ctx context.Context) error {
	anyReturning := w.views.layout().anyReturning()
	scheduled := w.stepDue.Swap(false)
	if !scheduled && !anyReturning {
		return nil
	}
	w.writing.Lock()
	defer w.writing.Unlock()
	st := w.views.refresh()
	if err := w.stepAll(ctx, st, claims.Occasion{Next: st.next()}); err != nil {
		return err
	}
	if !anyReturning {
		return nil
	}

	// The stored claims of the returning disks that serve now say what they have missed.
	var admitted []ais.MountpathID
	for i, d := range st.live {
		if st.returning(d) && st.stores[i] != nil {
			admitted = append(admitted, d.Path.ID)
		}
	}
	err := w.opt.Paths.Admitted(ctx, admitted)
	w.views.rearrange()
	return err
}

// stepAll is step for all slots, after which the disks agree with the settled map. w.writing is held.
func (w *claimWriter) stepAll(ctx context.Context, st *state, o claims.Occasion) error {
	e := w.planStep(st, w.opt.Scope, o)
	stepErr := e.commit(ctx)
	settleErr := e.markSettled(ctx)
	return errors.Join(settleErr, stepErr)
}

// step carries out claims.Step on slots. w.writing is held.
func (w *claimWriter) step(ctx context.Context, st *state, slots []ais.Slot, o claims.Occasion) error {
	return w.planStep(st, slots, o).commit(ctx)
}

// planStep returns the effects of claims.Step, and notes which slots must be verified. It sets o.InUse itself.
func (w *claimWriter) planStep(st *state, slots []ais.Slot, o claims.Occasion) *edit {
	byView := map[*View][]ais.Slot{}
	for _, slot := range slots {
		v := st.view(slot)
		byView[v] = append(byView[v], slot)
	}
	o.InUse = w.opt.Buckets.InUse()
	e := w.newEdit(st)
	left := findLeftovers(st, byView, o, e.failed)
	for v, sharing := range byView {
		occasion := o
		if v.unmigrated() {
			occasion.Report = true // an earlier release may have reported this node as in sync
		}
		for _, group := range left.split(v, sharing) {
			w.addEffects(e, v, claims.Step(group.facts, occasion), group.slots)
		}
	}
	return e
}

func (w *claimWriter) addEffects(e *edit, v *View, effects []claims.Effect, slots []ais.Slot) {
	for disk, effect := range effects {
		e.add(v, disk, effect, slots...)
	}
	if slices.ContainsFunc(effects, func(effect claims.Effect) bool { return effect.Verify }) {
		w.unverified.add(slots...)
		w.opt.Signal.Notify()
	} else {
		w.unverified.remove(slots...)
	}
}

// work is what has been done for a slot since its token was taken. Its values must be comparable.
type work interface {
	// claim returns what a disk may claim because of it.
	claim(v *View, disk int) claims.Claim
}

// extension asks for a slot's claims to be extended.
type extension struct {
	slot  ais.Slot
	token token
	work  work
}

// extend writes the claims of the extensions whose tokens are valid, returns their slots, and runs Step on them.
func (w *claimWriter) extend(ctx context.Context, extensions []extension) ([]ais.Slot, error) {
	if len(extensions) == 0 {
		return nil, nil
	}
	w.writing.Lock()
	defer w.writing.Unlock()
	st := w.views.current()

	type outcome struct {
		view *View
		work work
	}
	groups := map[outcome][]ais.Slot{}
	var extended []ais.Slot
	for _, x := range extensions {
		if w.views.valid(st, x.slot, x.token) {
			key := outcome{view: x.token.view, work: x.work}
			groups[key] = append(groups[key], x.slot)
			extended = append(extended, x.slot)
		}
	}
	e := w.newEdit(st)
	for key, slots := range groups {
		for disk := range key.view.Disks {
			e.setClaim(key.view, disk, key.work.claim(key.view, disk), slots...)
			key.view.disk(disk).unflushed.Store(true)
		}
	}
	if err := e.commit(ctx); err != nil {
		return extended, err
	}
	return extended, w.step(ctx, st, extended, claims.Occasion{Next: st.next()})
}

// awaitReaders returns when no reader has a view from before the call pinned.
func (w *claimWriter) awaitReaders() {
	w.reading.Lock()
	defer w.reading.Unlock()
	w.views.version.Add(1)
}

// logFailure logs an error that no caller can act on, unless it is nil or the target is stopping.
func (w *claimWriter) logFailure(ctx context.Context, err error) {
	if err != nil && ctx.Err() == nil {
		w.opt.Logger.Error("cannot record which slots the mountpaths hold", "err", err)
	}
}
