package diskset

import (
	"iter"
	"slices"

	"github.com/ais/ais"
	"github.com/ais/ais/mountpath/volume"
	"github.com/ais/ais/target/internal/claims"
)

// move is a slot on its way to the disks of the aim. Each of its parts is durable before the next:
//
//  1. If a disk has outdated records, their replacement is verified. The new disks then drop theirs (pass.prepare).
//  2. The slot is copied while it is in use (pass.precopy, pass.copyMove).
//  3. Its writes are blocked, and the newest records are copied (pass.copyLast).
//  4. The new disks take the claims of their sources (pass.commitSwitch).
//  5. The identity of the mountpaths records the new order (pass.commitSwitch).
//  6. Step releases the old disks (pass.release), and the writes go on.
type move struct {
	slot      ais.Slot
	view      *View // invariant: all its disks serve, and have claims
	transfers []claims.Transfer
}

// planner remembers holding's plan for each view.
type planner map[*View]plan

type plan struct {
	possible  bool
	transfers []claims.Transfer
}

// move returns nil if the slot cannot move now.
func (p planner) move(st *state, slot ais.Slot) *move {
	v := st.view(slot)
	planned, known := p[v]
	if !known {
		planned = v.plan()
		p[v] = planned
	}
	if !planned.possible {
		return nil
	}
	return &move{slot: slot, view: v, transfers: planned.transfers}
}

func (v *View) plan() plan {
	buckets := v.state.buckets
	incomplete := func(store *volume.Store) bool { return buckets.Incomplete(store, 0) }
	transfers, ok := v.Plan(buckets.InUse())
	if !ok || v.unmigrated() || slices.ContainsFunc(v.state.stores, incomplete) {
		return plan{}
	}
	return plan{possible: true, transfers: transfers}
}

func (m *move) copier(t claims.Transfer) copier { return m.view.copier(t.From, t.To) }

// logs yields each transfer with each copy count of which one of its stores has any records.
func (m *move) logs() iter.Seq2[claims.Transfer, int] {
	return func(yield func(claims.Transfer, int) bool) {
		for _, t := range m.transfers {
			c := m.copier(t)
			for copies := 1; copies <= ais.CopiesMax; copies++ {
				due := t.Counts.Has(copies) && (holdsCount(c.from, copies) || holdsCount(c.to, copies))
				if due && !yield(t, copies) {
					return
				}
			}
		}
	}
}

// holdsCount reports whether a store has records of a copy count now, in any slot.
func holdsCount(store *volume.Store, copies int) bool {
	return claims.Counts(store.HeldCounts()).Has(copies)
}

// dropsRecords reports whether the move replaces records, which may be the last intact copy.
func (m *move) dropsRecords() bool {
	occupied := func(t claims.Transfer) bool { return t.Exact && m.view.Disks[t.To].Held.Overlaps(t.Counts) }
	return m.view.Replaced() != claims.None || slices.ContainsFunc(m.transfers, occupied)
}

// inPlace reports whether the destination of a transfer keeps the records that it has, and gets only the others.
func inPlace(t claims.Transfer) bool { return !t.Exact }

// resumes reports whether all records that the move would replace are its own earlier copies.
func (m *move) resumes() bool {
	for i := range m.view.Disks {
		d := &m.view.Disks[i]
		occupied := func(t claims.Transfer) bool { return t.To == i && t.Exact && d.Held.Overlaps(t.Counts) }
		replaced := d.Outdated() != claims.None || slices.ContainsFunc(m.transfers, occupied)
		if replaced && !m.view.disk(i).resilvered.Has(m.slot) {
			return false
		}
	}
	return true
}

// empty reports whether neither side of any transfer has records, and nothing is to be verified.
func (m *move) empty() bool {
	for _, t := range m.transfers {
		held := m.view.Disks[t.From].Held.Union(m.view.Disks[t.To].Held)
		if held.Overlaps(t.Counts) {
			return false
		}
	}
	return !m.dropsRecords()
}
