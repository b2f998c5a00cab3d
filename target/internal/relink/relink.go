package relink

import (
	"context"
	"iter"
	"log/slog"
	"sync/atomic"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/mountpath/volume"
)

// Target is the target to repair.
type Target interface {
	Map() *cmap.Map
	// InSyncUnder returns the newest map under which it needs no backfill.
	InSyncUnder() ais.MapVersion
	// Disks yields those that are in service.
	Disks() iter.Seq[Disk]
	// Changed is called when a store may have become complete, or Relinker.Due false.
	Changed()
	// Revivals counts how often the records of a restored or returned disk have come back into use.
	Revivals() uint64
	// Relinked is called when so many revivals have been repaired.
	Relinked(revivals uint64)
}

// Disk is one disk of the target.
type Disk interface {
	// Store always returns the same store.
	Store() *volume.Store
	// Heal fetches the lost records of a slot from other replicas, and returns how many it got.
	Heal(context.Context, ais.Slot) (int, error)
}

// Sets is what the cluster knows about coded sets.
type Sets interface {
	// Confirmed says of each set whether volume.Shards.Hold would succeed, so that it exists.
	Confirmed(context.Context, []ais.SetID) []bool
	// Gone reports whether a set can never be read again.
	Gone(context.Context, ais.SetID) bool
	// Freed reports whether the other targets have removed a set.
	Freed(context.Context, ais.SetID) bool
}

// Relinker repairs one target. There are two occasions:
//
//   - The target has returned after it was out (Due). The map cannot settle before the repair, so it begins at once.
//   - Old records have come back into use (Target.Revivals). A slot is repaired before such a disk becomes in sync
//     for it (WhileMarked). The repair of all others waits until the map has settled.
type Relinker struct {
	self   ais.NodeID
	target Target
	sets   Sets
	log    *slog.Logger

	marking chan struct{} // holds a value while records are marked: two markers would undo each other's marks

	// repairedUnder is the map under which the last finished repair after a return began. Invariant: the target was in
	// sync under it, so its peers had a map in which it is not out, and have freed no set without it since.
	repairedUnder atomic.Uint64

	// Only the goroutine that calls Step uses these.
	revivals    uint64 // that are repaired
	finalFor    uint64 // the revivals that had ended before the last final repair
	unfinished  bool   // the last repair has left records
	warnedUnder ais.MapVersion
}

// New returns the Relinker of a target.
func New(self ais.NodeID, target Target, sets Sets, log *slog.Logger) *Relinker {
	return &Relinker{self: self, target: target, sets: sets, log: log, marking: make(chan struct{}, 1)}
}

// Due reports whether the target has been out, and may still point into freed sets. It may be called during Step.
func (r *Relinker) Due(m *cmap.Map) bool {
	node, ok := m.Node(r.self)
	if !ok {
		return false
	}
	repaired := ais.MapVersion(r.repairedUnder.Load()) >= node.Since
	return !repaired && m.Returned(r.self)
}

// Step does what can be done now. One goroutine calls it repeatedly.
func (r *Relinker) Step(ctx context.Context) {
	m := r.target.Map()
	inSync := r.target.InSyncUnder() == m.Version()
	settled := m.Settled() == m.Version()
	returned := r.Due(m)
	revivals := r.target.Revivals()
	scheduled := r.unfinished || revivals != r.revivals
	indexed := r.replayDeferred(ctx)
	switch {
	case returned:
		final, err := r.repair(ctx)
		if !inSync {
			return // further sets may still be freed without this target
		}
		if indexed && final {
			r.finishReturn(m, err)
		} else if err != nil {
			r.warnOnce(m, err)
		}
	case scheduled && inSync && settled:
		final, err := r.repair(ctx)
		r.finishRevivals(revivals, final, err)
	}
}

// finishRevivals lets the disks count again once no replica can supply what is left. Those records are still tried again.
// One final repair does not prove that, because the replica with the intact copy may have stopped during it.
func (r *Relinker) finishRevivals(revivals uint64, final bool, repairErr error) {
	finalAgain := final && r.finalFor == revivals
	if final {
		r.finalFor = revivals
	}
	r.unfinished = repairErr != nil
	if revivals != r.revivals && (repairErr == nil || finalAgain) {
		r.revivals = revivals
		r.target.Relinked(revivals)
	}
}

// finishReturn lets the map settle. Records that the repair has failed to fetch are tried again after that.
func (r *Relinker) finishReturn(m *cmap.Map, repairErr error) {
	if repairErr != nil {
		r.unfinished = true
	}
	r.repairedUnder.Store(uint64(m.Version()))
	r.target.Changed()
}

func (r *Relinker) warnOnce(m *cmap.Map, err error) {
	if r.warnedUnder < m.Version() {
		r.warnedUnder = m.Version()
		r.log.Warn("the map cannot settle until this node has located its erasure-coded objects", "err", err)
	}
}
