package claims

import (
	"github.com/ais/ais"
	"github.com/ais/ais/target/replica"
)

// Marked is what a store without a claim knows about a slot: one that an earlier release wrote, or a new one.
type Marked struct {
	replica.Copy
	Unused   bool           // the node has never accepted a write
	Returned bool           // the disk was lost, so its position then is unknown
	Lost     replica.Moment // the last map under which the node lost a disk with records of the slot
	Restored replica.Moment // the last map whose writes a restore has undone
}

// Migrate returns the claim of such a store. An in-sync mark says less than a claim, and its meaning depends on the
// position of the disk, so the claim must be written before that position changes.
func Migrate(f *Facts, d *Disk, m Marked) Claim {
	if m.Restored != 0 && m.Whole <= m.Restored {
		return Claim{}
	}
	assigned := f.assigned(d.Position)
	marked := m.counts(f.Map.Generation())
	claim := Claim{Current: assigned.writes}
	switch {
	case m.Returned:
		claim.Current = All
	case d.Position == 0 || m.Unused: // it has got every write since it was created, or took over from a lost disk
		lastMissed := max(m.Since, m.Lost)
		claim = claim.with(openSpan(assigned.writes, lastMissed+1))
		if lastMissed == 0 && f.Position.Periods[0].Version != 0 {
			claim = claim.with(f.beforeHistory(assigned.writes))
		}
	case len(f.Position.Periods) > 1 && m.Whole < f.moment(f.lastPeriod().Version):
		marked = None // the mark of a further disk ended with any change of the replica set
	default:
		marked = marked.Intersect(assigned.replicas)
	}
	if marked == None {
		return claim
	}
	return claim.with(completeSpan(marked, m.Whole), openSpan(marked, m.Whole+1), f.beforeHistory(marked))
}

// counts returns the counts for which the store has a valid in-sync mark.
func (m Marked) counts(generation ais.Generation) Counts {
	if m.Whole == 0 || m.Doubt || m.Whole.Generation() != generation {
		return None
	}
	return Above(int(m.Above))
}

// beforeHistory claims the time before the history: a replica of the first set was in sync when it was trimmed.
func (f *Facts) beforeHistory(counts Counts) Span {
	first := f.period(0)
	return completeSpan(counts.Intersect(first.member), first.from-1)
}
