package holding

import "github.com/ais/ais/replica"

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
	marked := m.Whole > m.Restored && !m.Doubt && m.Whole.Generation() == f.Map.Generation()
	first := f.Position.Periods[0]
	replicas, writes := f.assigned(d.Position)
	c, counts := Claim{Current: writes}, Above(int(m.Above))
	switch {
	case m.Restored != 0 && m.Whole <= m.Restored:
		return Claim{}
	case m.Returned:
		c.Current = All
	case d.Position == 0 || m.Unused:
		from := max(m.Since, m.Lost) + 1
		if c = c.with(Span{Counts: writes, From: from, To: Forever}); from == 1 && first.Version != 0 {
			c = c.with(Span{Counts: writes & Above(first.Place), Complete: true, To: f.moment(first.Version) - 1})
		}
	default: // the mark of a further disk ended with any change of the replica set
		counts &= replicas
		marked = marked && (len(f.Position.Periods) == 1 || m.Whole >= f.moment(f.now().Version))
	}
	if !marked {
		return c
	}
	// A replica of the first set was in sync when the history was shortened.
	return c.with(Span{Counts: counts, Complete: true, To: m.Whole}, Span{Counts: counts, From: m.Whole + 1, To: Forever},
		Span{Counts: counts & Above(first.Place), Complete: true, To: f.moment(first.Version) - 1})
}
