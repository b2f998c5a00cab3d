package holding

import (
	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/replica"
)

// Unplaced is the position of a disk that is not in a slot's order.
const Unplaced = ais.CopiesMax

// Facts are all that one node knows about one slot under one map.
type Facts struct {
	Map      *cmap.Map
	Position *cmap.Position
	Most     int    // the highest copy count in use, at least 1
	Disks    []Disk // all that are not lost or disabled
	Awaited  bool   // a lost disk may have records of the slot, and has not been forgotten
}

// Disk is one disk's part of the Facts.
type Disk struct {
	Claim    Claim
	Held     Counts // for which it has records
	Readable bool   // its store is open
	Position int    // in the slot's order of disks
	Aim      int    // in the order that the resilver is to establish
	// Unsettled: it has not yet dropped what the settled map assigns to other nodes. Rewritten are the copy counts to
	// which buckets have been converted since it last did; it may hold their older records under other counts.
	Unsettled bool
	Rewritten Counts
}

func (f *Facts) moment(v ais.MapVersion) replica.Moment {
	return replica.MomentOf(f.Map.Generation(), v)
}

func (f *Facts) now() *cmap.Period { return &f.Position.Periods[len(f.Position.Periods)-1] }

// assigned returns the counts for which a position holds all records, and those for which it gets new ones. The second
// has more while too few nodes are alive: the next disks then stand in for them.
func (f *Facts) assigned(position int) (replicas, writes Counts) {
	if position == 0 {
		return All, All
	}
	if position >= Unplaced {
		return 0, 0
	}
	replicas = Above(f.Position.Local[position])
	if writes = replicas | Above(position+f.now().Fewest-1); !writes.Has(f.Most) {
		return 0, 0
	}
	return replicas, writes
}

// surplus returns the counts of which the node has had no acknowledged write since the settled map.
func (f *Facts) surplus() Counts {
	surplus := All &^ Above(f.Position.Local[0])
	if f.Map.Cut() != f.Map.Settled() { // the history does not tell
		for i := range f.Disks {
			surplus &^= f.Disks[i].Held
		}
	}
	return surplus
}

// bounds returns the first and last map of period i.
func (f *Facts) bounds(i int) (from, to replica.Moment) {
	periods := f.Position.Periods
	if from, to = f.moment(periods[i].Version), Forever; i+1 < len(periods) {
		to = f.moment(periods[i+1].Version) - 1
	}
	return from, to
}

// coversPeriod returns the counts for which spans hold all writes of period i. The first includes all earlier time.
func (f *Facts) coversPeriod(spans []Span, i int) Counts {
	from, to := f.bounds(i)
	if p := &f.Position.Periods[i]; !p.Empty {
		return covers(spans, from, to, i == 0, Above(p.Place))
	}
	return All
}

// covers returns the counts for which spans hold all writes between two maps, during which the node was a replica for
// the counts in member. With earlier it includes all time before. Only a complete span covers that time, because the
// history no longer says whether the node was a replica then.
func covers(spans []Span, from, to replica.Moment, earlier bool, member Counts) Counts {
	at := func(m replica.Moment, member Counts) (counts Counts) {
		for _, s := range spans {
			if s.Complete && m <= s.To {
				counts |= s.Counts
			} else if s.From <= m && m <= s.To {
				counts |= s.Counts & member
			}
		}
		return counts
	}
	covered := at(from, member)
	if earlier {
		covered &= at(from-1, 0)
	}
	for _, s := range spans {
		if from <= s.To && s.To < to {
			covered &= at(s.To+1, member)
		}
	}
	return covered
}

// usable appends the spans that the disk can back with records now.
func (d *Disk) usable(spans []Span) []Span {
	for _, s := range d.Claim.Spans {
		if s.Counts &= d.Claim.Current; d.Readable && s.Counts != 0 {
			spans = append(spans, s)
		}
	}
	return spans
}

func (d *Disk) outdated() Counts { return d.Held &^ d.Claim.Current }

// inSync returns the counts for which one disk has every acknowledged write and gets the next.
func (f *Facts) inSync(d *Disk) Counts {
	spans := d.usable(nil)
	counts := d.Claim.Open() & Above(f.now().Place)
	for i := range f.Position.Periods {
		counts &= f.coversPeriod(spans, i)
	}
	return counts
}
