package diskset

import (
	"context"
	"errors"
	"log/slog"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap/invariant"
	"github.com/ais/ais/internal/flow"
	"github.com/ais/ais/mountpath/volume"
	"github.com/ais/ais/target/internal/claims"
)

// edit gathers the effects on many slots, so that one record serves all that are alike. Nothing else writes a claim or
// drops a slot. claimWriter.writing is held from the reading of the views to the end of commit.
type edit struct {
	writer *claimWriter
	state  *state

	// The three phases, in order. Invariant: a phase begins only when the previous one is durable.
	withdrawals slotGroups[change]
	drops       slotGroups[change]
	claims      slotGroups[change]

	failed []error // by disk. Invariant: a disk that has failed takes no part in later phases
}

// change is one record on one disk: a claim, or a drop.
type change struct {
	disk  int
	claim string
	drop  claims.Counts
}

func (w *claimWriter) newEdit(st *state) *edit {
	return &edit{
		writer:      w,
		state:       st,
		withdrawals: slotGroups[change]{},
		drops:       slotGroups[change]{},
		claims:      slotGroups[change]{},
		failed:      make([]error, len(st.live)),
	}
}

// add adds the effect on one disk of slots that share a view. It leaves out claims that are stored already.
func (e *edit) add(v *View, disk int, effect claims.Effect, slots ...ais.Slot) {
	if !v.Disks[disk].Readable {
		return
	}
	if err := e.assertSafe(v, disk, effect); err != nil {
		e.failed[disk] = err
		return
	}
	onDisk := v.stored[disk].Claim
	if effect.Drop != claims.None {
		before := effect.Before.Encode()
		if before != onDisk {
			e.withdrawals.add(change{disk: disk, claim: before}, slots)
			onDisk = before
		}
		e.drops.add(change{disk: disk, drop: effect.Drop}, slots)
	}
	after := effect.After.Encode()
	if after != onDisk {
		e.claims.add(change{disk: disk, claim: after}, slots)
	}
}

// assertSafe states what must hold of every effect. A disk for which it does not is left as it is.
func (e *edit) assertSafe(v *View, disk int, effect claims.Effect) error {
	log := e.writer.opt.Logger
	dir := slog.String("mountpath", v.disk(disk).Path.Dir)
	if v.store(disk) != e.state.stores[disk] {
		return invariant.Assert(log, false, "an effect reaches the store for which it was decided", dir)
	}
	if effect.DropsClaimed() {
		return invariant.Assert(log, false, "a disk withdraws its claim before it drops records", dir, "effect", effect)
	}
	return nil
}

// setClaim adds an effect that drops nothing.
func (e *edit) setClaim(v *View, disk int, claim claims.Claim, slots ...ais.Slot) {
	e.add(v, disk, claims.Effect{After: claim}, slots...)
}

// commit carries out the effects, even if ctx ends.
func (e *edit) commit(ctx context.Context) error {
	e.writer.writing.assertHeld("change of claims")
	ctx = context.WithoutCancel(ctx)

	e.runPhase(ctx, e.withdrawals, e.writeClaim)
	if len(e.drops) > 0 && !e.state.unsettled() { // a settled map drops only what no reader counts on
		e.writer.awaitReaders()
	}
	e.runPhase(ctx, e.drops, e.dropRecords)
	e.runPhase(ctx, e.claims, e.writeClaim)

	err := errors.Join(e.failed...)
	if err != nil {
		e.writer.scheduleStep()
	}
	return err
}

// runPhase applies changes concurrently, and then invalidates the views of their slots.
func (e *edit) runPhase(ctx context.Context, changes slotGroups[change], apply func(context.Context, change, *ais.SlotSet) error) {
	if len(changes) == 0 {
		return
	}
	var touched ais.SlotSet
	var due []change
	for c, slots := range changes {
		addAll(&touched, slots)
		if e.failed[c.disk] == nil {
			due = append(due, c)
		}
	}
	errs := flow.Map(len(due), flow.Unlimited, func(i int) error { return apply(ctx, due[i], changes[due[i]]) })
	for i, err := range errs {
		if err != nil {
			disk := due[i].disk
			e.failed[disk] = ais.Errorf(ais.KindOf(err), "mountpath %s: %w", e.state.live[disk].Path.Dir, err)
		}
	}
	e.writer.views.invalidate(&touched)
	e.writer.views.markJudgement()
}

func (e *edit) writeClaim(ctx context.Context, c change, slots *ais.SlotSet) error {
	return e.state.stores[c.disk].Ledger().Write(ctx, c.claim, slots)
}

func (e *edit) dropRecords(ctx context.Context, c change, slots *ais.SlotSet) error {
	opt := e.writer.opt
	var buckets []ais.BucketID // nil drops all
	if c.drop != claims.All {
		buckets = opt.Buckets.Within(c.drop, e.state.m.Settled(), e.state.latestRecord(c.disk))
		if len(buckets) == 0 {
			return nil // the records are of deleted buckets, which vacuum removes
		}
	}
	if err := e.state.stores[c.disk].GiveUp(ctx, slots, buckets, opt.Clock.Moment()); err != nil {
		return err
	}
	invariant.Mark(opt.Logger, invariant.Event{Step: invariant.ReplicaDropped, Mountpath: e.state.live[c.disk].Path.ID, Map: e.state.m, Slots: slots})
	return nil
}

// markSettled records that the disks have applied the settled map. It follows the commit of a Step on all slots.
func (e *edit) markSettled(ctx context.Context) error {
	var due []*volume.Store
	for i, store := range e.state.stores {
		if e.state.common[i].Unsettled && e.failed[i] == nil {
			due = append(due, store)
		}
	}
	if len(due) == 0 {
		return nil
	}
	settled := ais.MapVersion(e.state.settled())
	errs := flow.Map(len(due), flow.Unlimited, func(i int) error { return due[i].SetSettled(ctx, settled) })
	e.writer.views.markStale()
	return errors.Join(errs...)
}
