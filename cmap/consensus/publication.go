package consensus

import (
	"slices"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap/control"
)

// publication follows a durable state until the node uses it. Leases, renewals and outcomes go by the state in use.
//
// Invariant: used is no newer than offered, and offered no newer than durable.
type publication struct {
	durable *control.View // the newest that a restart would recover
	offered *control.View // the last in Effects.View; nil before the first
	used    *control.View

	confirms bool          // the driver answers each Effects.View with inUse; otherwise a durable state is in use at once
	awaited  bool          // that answer is outstanding
	took     time.Duration // for so long, counted in ticks

	decisions []decision // oldest first
}

// decision is the outcome of a committed proposal whose entry is not in use yet.
type decision struct {
	id      control.ProposalID
	entry   ais.ControlIndex
	outcome Outcome
}

// inUse is the event that answers Effects.View, if publication.confirms is set.
type inUse struct{ view *control.View }

func (inUse) event() {}

// offer returns the state to give to the driver now, or nil.
func (p *publication) offer() *control.View {
	if p.awaited || p.offered == p.durable {
		return nil
	}
	p.offered = p.durable
	p.awaited = p.confirms
	return p.offered
}

// use notes that a state is in use, and returns the outcomes that have waited for it.
func (p *publication) use(v *control.View) (outcomes []Outcome) {
	p.used = v
	p.awaited = false
	p.took = 0
	for _, d := range p.decisions {
		if d.entry <= v.Index() {
			outcomes = append(outcomes, d.outcome)
		}
	}
	p.decisions = slices.Delete(p.decisions, 0, len(outcomes))
	return outcomes
}
