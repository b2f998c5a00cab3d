package claims

import (
	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/target/replica"
)

// Unplaced is the position of a disk that is not in a slot's order.
const Unplaced = ais.CopiesMax

// noDisk is returned in place of an index into Facts.Disks.
const noDisk = -1

// Facts are all that one node knows about one slot under one map.
type Facts struct {
	Map      *cmap.Map
	Position *cmap.Position // invariant: it has at least one period
	Most     int            // the highest copy count in use, at least 1
	Disks    []Disk         // all that are not lost or disabled
	Awaited  bool           // a lost disk may have records of the slot, and has not been forgotten
	Outside  bool           // cmap.Map.SettledWithout this node
	// Doubted: damage may have hidden keys that no other disk of the node has, and their loss has not been accepted.
	Doubted Counts
}

// Disk is one disk's part of the Facts.
type Disk struct {
	Claim    Claim
	Held     Counts // for which it has records
	Readable bool   // its store is open
	Position int    // in the slot's order of disks
	Aim      int    // in the order that the resilver is to establish
	// Unsettled: it has not yet dropped what the settled map assigns to other nodes.
	Unsettled bool
	// Rewritten are the copy counts to which buckets have been converted since it last did, or earlier if it still has
	// objects or uploads of such a bucket. It may hold their older records under other counts. The second kind takes a
	// look at the index, so only the facts for Step have it, and nothing else may depend on this field.
	Rewritten Counts
}

// Outdated returns the counts whose records on this disk may revive deleted objects.
func (d *Disk) Outdated() Counts { return d.Held.Without(d.Claim.Current) }

// spare returns the counts whose records a returned disk has from before its absence. One of them may be the last intact
// copy, so they stay until their replacement is verified. A disk that has a position keeps none: a change of a bucket's
// copy count could assign it without the resilver, which would have dropped them first.
func (d *Disk) spare() Counts {
	if d.Position != Unplaced {
		return None
	}
	closed := d.Held.Without(d.Claim.Open())
	return d.Outdated().Union(closed)
}

// usable returns, in a new slice, the spans that the disk can back with records now.
func (d *Disk) usable() []Span { return d.appendUsable(nil) }

func (d *Disk) appendUsable(spans []Span) []Span {
	if !d.Readable {
		return spans
	}
	for _, s := range d.Claim.Spans {
		s.Counts = s.Counts.Intersect(d.Claim.Current)
		if s.Counts != None {
			spans = append(spans, s)
		}
	}
	return spans
}

// appendUsable appends the usable spans of all disks.
func (f *Facts) appendUsable(spans []Span) []Span {
	for i := range f.Disks {
		spans = f.Disks[i].appendUsable(spans)
	}
	return spans
}

// held returns the counts for which any disk has records.
func (f *Facts) held() Counts {
	held := None
	for i := range f.Disks {
		held = held.Union(f.Disks[i].Held)
	}
	return held
}

func (f *Facts) moment(v ais.MapVersion) replica.Moment {
	return replica.MomentOf(f.Map.Generation(), v)
}

func (f *Facts) lastPeriod() *cmap.Period { return &f.Position.Periods[len(f.Position.Periods)-1] }

// member returns the counts for which the node is in the replica set now.
func (f *Facts) member() Counts { return Above(f.lastPeriod().Place) }

// period returns the maps of period i.
func (f *Facts) period(i int) interval {
	periods := f.Position.Periods
	in := interval{from: f.moment(periods[i].Version), to: Forever, first: i == 0, member: Above(periods[i].Place)}
	if i+1 < len(periods) {
		in.to = f.moment(periods[i+1].Version) - 1
	}
	return in
}

// assignment is the duty of one position in the order of disks.
type assignment struct {
	replicas Counts // it holds all records
	writes   Counts // it gets new records. Invariant: includes replicas; for the others it is a stand-in
}

// assigned returns the duty of a position under the map.
func (f *Facts) assigned(position int) assignment {
	if position == 0 {
		return assignment{replicas: All, writes: All}
	}
	if position >= Unplaced {
		return assignment{}
	}
	// A disk that took the place of a node only for a while keeps what it has, but gets no backfill: that might not fit.
	sinceSettled := Above(f.Position.Local[position])
	replicas := sinceSettled.Intersect(Above(f.Position.Lasting[position]))
	writes := sinceSettled.Union(standsIn(position, f.lastPeriod()))
	if !writes.Has(f.Most) {
		return assignment{} // no bucket has so many copies
	}
	return assignment{replicas: replicas, writes: writes}
}

// standsIn returns the counts that the live nodes of a period and the disks before a position are too few for.
func standsIn(position int, p *cmap.Period) Counts {
	otherNodes := p.Fewest - 1
	return Above(otherNodes + position)
}

// surplus returns the counts of which the node cannot have the last copy of an acknowledged write.
func (f *Facts) surplus() Counts {
	surplus := All.Without(Above(f.Position.Local[0]))
	if f.Map.Cut() != f.Map.Settled() || f.Outside {
		// Any record may be from a replica set that the history no longer shows.
		return surplus.Without(f.held())
	}
	return surplus
}

// coversPeriod returns the counts for which spans hold all writes of period i.
func (f *Facts) coversPeriod(spans []Span, i int) Counts {
	if f.Position.Periods[i].Empty {
		return All // no node was alive to accept a write
	}
	return f.period(i).coveredBy(spans)
}

// inSync returns the counts for which one disk has every acknowledged write and gets the next.
func (f *Facts) inSync(d *Disk) Counts {
	spans := d.usable()
	inSync := d.Claim.Open().Intersect(f.member())
	for i := range f.Position.Periods {
		inSync = inSync.Intersect(f.coversPeriod(spans, i))
	}
	return inSync
}
