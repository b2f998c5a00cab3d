package claims

import (
	"slices"

	"github.com/ais/ais/target/replica"
)

// Verdict is what a node may do with a slot, and say about it.
type Verdict struct {
	Facts
	Roles []Role // of each disk

	// Member: the node is in the replica set.
	Member Counts
	// InSync: one disk has every acknowledged write. Invariant: a subset of Member, disjoint from Outdated.
	InSync Counts
	// Full: so does every disk that is to hold a replica. Invariant: a subset of InSync.
	Full Counts
	// Outdated: the node has records that may revive deleted objects. It vouches for nothing and lists nothing to
	// other nodes, until those records are checked.
	Outdated Counts
	// Missing: the assigned disks lack writes that this node has acknowledged, or was to backfill.
	Missing Counts
}

// Role is what one disk does for a slot.
type Role struct {
	Replica Counts // it is to hold all records
	Write   Counts // a write is acknowledged only when this disk has it. Invariant: includes Replica and InSync
	Read    Counts // the node's answers include its records
	InSync  Counts // it has every acknowledged write
}

// Lacks returns the counts for which the disk is to hold a replica, and is not in sync.
func (r Role) Lacks() Counts { return r.Replica.Without(r.InSync) }

// Judge decides on a slot.
func Judge(f Facts) *Verdict {
	v := &Verdict{Facts: f, Roles: make([]Role, len(f.Disks)), Member: f.member()}
	anyInSync := None
	anyLacks := None
	for i := range f.Disks {
		d := &f.Disks[i]
		assigned := f.assigned(d.Position)
		role := Role{
			Replica: assigned.replicas,
			Write:   assigned.writes.Union(d.Claim.Open()), // an open span stays true only if the writes go on
			InSync:  f.inSync(d),
		}
		v.Roles[i] = role
		anyInSync = anyInSync.Union(role.InSync)
		anyLacks = anyLacks.Union(role.Lacks())
	}

	// One disk in sync lets the node serve, but full redundancy needs every assigned disk.
	v.Outdated = v.needsCheck(anyInSync)
	v.InSync = anyInSync.Without(v.Outdated)
	v.Full = v.InSync.Without(anyLacks)
	v.Missing = f.MissingUpTo(Forever)
	for i := range v.Roles {
		v.Roles[i].Read = v.reads(i)
	}
	return v
}

// needsCheck returns the counts whose outdated records cannot be ignored. On a disk that gets writes they are mixed with
// new records. On a spare disk they matter only if they may be the last copy.
func (v *Verdict) needsCheck(anyInSync Counts) Counts {
	counts := None
	for i := range v.Disks {
		outdated := v.Disks[i].Outdated()
		mixed := outdated.Intersect(v.Roles[i].Write)
		lastCopy := outdated.Without(anyInSync).Without(v.surplus())
		counts = counts.Union(mixed).Union(lastCopy)
	}
	return counts
}

// reads returns Role.Read. A node that is in sync answers from its in-sync disks, and any other from all that it has.
func (v *Verdict) reads(disk int) Counts {
	d := &v.Disks[disk]
	present := d.Held.Union(d.Claim.spanned())
	usable := present.Intersect(d.Claim.Current)
	contributes := v.assigned(d.Position).writes.Union(usable)

	whileInSync := v.Roles[disk].InSync.Intersect(v.InSync)
	otherwise := contributes.Without(v.InSync)
	return whileInSync.Union(otherwise)
}

// MissingUpTo is Verdict.Missing for the writes up to a map.
func (f *Facts) MissingUpTo(last replica.Moment) Counts {
	var spans []Span
	for i := range f.Disks {
		d := &f.Disks[i]
		if f.assigned(d.Position).writes != None {
			spans = d.appendUsable(spans)
		}
	}
	return f.missingFrom(spans, last)
}

// AbsentUpTo is MissingUpTo for all disks, also those that have returned and have no position yet.
func (f *Facts) AbsentUpTo(last replica.Moment) Counts {
	return f.missingFrom(f.appendUsable(nil), last)
}

func (f *Facts) missingFrom(spans []Span, last replica.Moment) Counts {
	missing := None
	inherited := None // it may have backfilled these, and the earlier replicas may have dropped them
	for i, p := range slices.Backward(f.Position.Periods) {
		inherited = inherited.Union(Above(max(p.Place, f.Position.BestRank)))
		in := f.period(i)
		if p.Empty || in.from > last && !in.first {
			continue
		}
		in.to = min(in.to, last)
		acknowledged := Above(p.Place).Union(inherited)
		if p.Version == 0 { // before this generation, any node may have been a replica
			acknowledged = All
		}
		uncovered := acknowledged.Without(in.coveredBy(spans))
		missing = missing.Union(uncovered)
	}
	return missing
}

// Lead returns the disk that orders and serves a copy count: the first one in sync, or else the first in the order.
func (v *Verdict) Lead(copies int) int {
	lead := noDisk
	for i := range v.Disks {
		if v.InSync.Has(copies) && !v.Roles[i].InSync.Has(copies) {
			continue
		}
		if lead == noDisk || v.Disks[i].Position < v.Disks[lead].Position {
			lead = i
		}
	}
	return lead
}

// MayHold reports whether a disk has records or a claim for a copy count, or cannot be asked.
func (v *Verdict) MayHold(disk, copies int) bool {
	d := &v.Disks[disk]
	return !d.Readable || d.Held.Has(copies) || d.Claim.spanned().Has(copies)
}

// Rewound reports whether a disk's claim is older than the history. That cannot be unless it has gone back in time: the
// node's report allowed the history to be trimmed, and Step had extended the claim before.
func (v *Verdict) Rewound(disk int, inUse Counts) bool {
	first := v.period(0)
	openedEarlier := None
	endsEarlier := None
	for _, s := range v.Disks[disk].Claim.Spans {
		if s.open() && s.From < first.from {
			openedEarlier = openedEarlier.Union(s.Counts)
		}
		if s.Complete && s.To+1 < first.from {
			endsEarlier = endsEarlier.Union(s.Counts)
		}
	}
	notExtended := openedEarlier.Intersect(endsEarlier)
	reported := v.Roles[disk].Replica.Intersect(first.member).Intersect(inUse)
	return notExtended.Overlaps(reported)
}
