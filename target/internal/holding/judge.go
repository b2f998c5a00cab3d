package holding

import (
	"math/bits"
	"slices"

	"github.com/ais/ais"
	"github.com/ais/ais/replica"
)

// Verdict is what a node may do with a slot, and say about it.
type Verdict struct {
	Facts
	Roles []Role // of each disk

	Member Counts // the node is in the replica set
	InSync Counts // one disk has every acknowledged write
	Full   Counts // so does every disk that is to hold a replica
	// Outdated: the node has records that may revive deleted objects. It vouches for nothing and lists nothing to
	// other nodes, until those records are checked.
	Outdated Counts
	// Missing: the assigned disks lack writes that this node has acknowledged.
	Missing Counts
}

// Role is what one disk does for a slot.
type Role struct {
	Replica Counts // it is to hold all records
	Write   Counts // a write is acknowledged only when this disk has it
	Read    Counts // the node's answers include its records
	InSync  Counts
}

// Judge decides on a slot.
func Judge(f Facts) *Verdict {
	v := &Verdict{Facts: f, Roles: make([]Role, len(f.Disks)), Member: Above(f.now().Place)}
	v.Full = v.Member
	var assignedSpans []Span
	var outdatedSpare Counts
	for i := range f.Disks {
		d, r := &f.Disks[i], &v.Roles[i]
		var writes Counts
		r.Replica, writes = f.assigned(d.Position)
		r.Write, r.InSync = writes|d.Claim.Open(), f.inSync(d)
		r.Read = writes | (d.Held|d.Claim.spanned())&d.Claim.Current
		v.InSync, v.Full = v.InSync|r.InSync, v.Full&(r.InSync|^r.Replica)
		v.Outdated, outdatedSpare = v.Outdated|d.outdated()&r.Write, outdatedSpare|d.outdated()
		if writes != 0 {
			assignedSpans = d.usable(assignedSpans)
		}
	}
	v.Outdated |= outdatedSpare &^ v.InSync &^ f.surplus()
	v.InSync &^= v.Outdated
	v.Full &= v.InSync
	for i := range v.Roles {
		r := &v.Roles[i]
		r.Read = r.Read&^v.InSync | r.InSync&v.InSync
	}
	for i, p := range f.Position.Periods {
		member := Above(p.Place)
		if p.Version == 0 {
			member = All
		}
		v.Missing |= member &^ f.coversPeriod(assignedSpans, i)
	}
	return v
}

// Lacks returns the counts in use for which a disk that is to hold a replica is not in sync.
func (v *Verdict) Lacks(inUse Counts) Counts { return v.Member & inUse &^ v.Full }

// Lead returns the disk that orders and serves a copy count: the first one in sync, or else the first in the order.
func (v *Verdict) Lead(copies int) int {
	lead := -1
	for i := range v.Disks {
		if v.InSync.Has(copies) && !v.Roles[i].InSync.Has(copies) {
			continue
		}
		if lead < 0 || v.Disks[i].Position < v.Disks[lead].Position {
			lead = i
		}
	}
	return lead
}

// Unfilled returns the highest copy count in use that is not backfilled here, or 0. Either the node only stands in for
// one that is down, or no other node has had the records of an awaited disk.
func (v *Verdict) Unfilled(inUse Counts) int {
	unfilled := Counts(0)
	if v.Awaited {
		unfilled = v.Missing
		for _, p := range v.Position.Periods {
			unfilled &^= Above(p.Other)
		}
	}
	if v.Map.Everyone() == nil {
		unfilled |= v.Member &^ Above(v.Position.Rank)
	}
	return bits.Len32(uint32(unfilled&inUse&^v.InSync) >> 1)
}

// Witness reports, for each replica set in a slot's history, whether the node holds all that the set acknowledged. The
// first result rests on the lead disk alone, without what it got before it was lost: for the rest a live peer is a better
// source. The second ends with a waiver if the node lacks writes that no awaited disk can bring back.
func (v *Verdict) Witness(st *replica.Standing, self ais.NodeID) (firm, all []bool) {
	var spans []Span
	awaited := v.Awaited
	for i := range v.Disks {
		spans, awaited = v.Disks[i].usable(spans), awaited || !v.Disks[i].Readable
	}
	all = v.witness(spans, v.InSync, st, self, awaited)
	firm = v.witness(slices.DeleteFunc(v.Disks[v.Lead(st.Copies)].usable(nil), func(s Span) bool { return !s.Complete && s.To != Forever }), v.InSync, st, self, awaited)
	for i, g := range st.Chain {
		if !all[i] && !awaited && slices.Contains(g.Nodes, self) {
			return firm, replica.Waive(all)
		}
	}
	return firm, all
}

func (v *Verdict) witness(spans []Span, inSync Counts, st *replica.Standing, self ais.NodeID, awaited bool) []bool {
	words := make([]bool, len(st.Chain))
	for i, g := range st.Chain {
		to, member := Forever, Counts(0)
		if i+1 < len(st.Chain) {
			to = v.moment(st.Chain[i+1].Version) - 1
		}
		if slices.Contains(g.Nodes, self) {
			member = All
		}
		switch {
		case v.Outdated.Has(st.Copies):
		case g.Version == 0: // all targets must answer, with whatever they have
			words[i] = member != 0 && !awaited
		default:
			words[i] = inSync.Has(st.Copies) && len(g.Nodes) == 0 || covers(spans, v.moment(g.Version), to, i == 0, member).Has(st.Copies)
		}
	}
	return words
}

// Redundancy returns, for each replica set in a slot's history, how many of the node's disks must fail before it is no
// witness any more.
func (v *Verdict) Redundancy(st *replica.Standing, self ais.NodeID) []byte {
	_, all := v.Witness(st, self)
	disks := make([]byte, len(st.Chain))
	for i := range v.Disks {
		if _, writes := v.assigned(v.Disks[i].Position); !writes.Has(st.Copies) {
			continue
		}
		for k, alone := range v.Alone(i, st, self) {
			if alone {
				disks[k]++
			}
		}
	}
	for k := range disks {
		if all[k] {
			disks[k] = max(disks[k], 1)
		}
	}
	return disks
}

// Rewound reports whether a disk's claim is older than the history. That cannot be unless it has gone back in time: the
// node's report allowed the history to be shortened, and Step had extended the claim before.
func (v *Verdict) Rewound(disk int, inUse Counts) bool {
	first, claim := v.Position.Periods[0], v.Disks[disk].Claim
	began := claim.counts(func(s Span) bool { return s.To == Forever && s.From < v.moment(first.Version) })
	old := claim.counts(func(s Span) bool { return s.Complete && s.To+1 < v.moment(first.Version) })
	return began&old&v.Roles[disk].Replica&Above(first.Place)&inUse != 0
}

// Resumes reports whether a disk has all records up to its commit watermark, so that a backfill can start there. One that
// was out of service is compared in full: it may have come back in an earlier state.
func (v *Verdict) Resumes(disk, copies int) bool {
	spans := slices.DeleteFunc(v.Disks[disk].usable(nil), func(s Span) bool { return !s.Counts.Has(copies) })
	return slices.ContainsFunc(spans, func(s Span) bool {
		unbroken := slices.ContainsFunc(spans, func(open Span) bool { return open.From == s.To+1 && open.To == Forever })
		return s.Complete && unbroken && s.To+1 >= v.moment(v.Map.Settled()) && s.To.Generation() == v.Map.Generation()
	})
}

// TakesWatermark reports whether the commit watermark of a disk may advance. The node must be in sync, and the
// watermark must not pass records that the disk lacks if a backfill could start there.
func (v *Verdict) TakesWatermark(disk, copies int) bool {
	return (v.InSync & v.Roles[disk].Write).Has(copies) && !v.lags(disk, copies)
}

// lags reports whether a disk is not in sync, and its claim lets a backfill start at its watermark.
func (v *Verdict) lags(disk, copies int) bool {
	return !v.Roles[disk].InSync.Has(copies) && v.Resumes(disk, copies)
}

// Horizon returns the last map under which outdated records may have been written and then deleted for good. Tombstones
// are purged only while the history has one replica set, and not since a disk with outdated records began a span.
// local reports whether the other disks have every write up to that map.
func (v *Verdict) Horizon(st *replica.Standing, self ais.NodeID) (horizon replica.Moment, local bool) {
	horizon = Forever
	if len(st.Chain) > 1 {
		horizon = v.moment(st.Chain[1].Version) - 1
	}
	var spans []Span
	for i := range v.Disks {
		d := &v.Disks[i]
		spans = d.usable(spans)
		for _, s := range d.Claim.Spans {
			if (s.Counts & d.outdated()).Has(st.Copies) {
				horizon = min(horizon, s.From-1)
			}
		}
	}
	first := st.Chain[0]
	return horizon, first.Version != 0 && slices.Contains(first.Nodes, self) && covers(spans, v.moment(first.Version), horizon, true, All).Has(st.Copies)
}

// Behind returns the first map of the writes that a disk stands in for but does not claim, although the lead does. It
// returns 0 if there are none.
func (v *Verdict) Behind(disk, copies int) replica.Moment {
	d := &v.Disks[disk]
	if replicas, writes := v.assigned(d.Position); !(writes &^ replicas &^ v.Outdated & d.Claim.Open()).Has(copies) {
		return 0
	}
	if v.lags(v.Lead(copies), copies) { // with its claim, a backfill would resume at this disk's watermark
		return 0
	}
	own, lead := d.usable(nil), v.Disks[v.Lead(copies)].usable(nil)
	for i, p := range v.Position.Periods {
		if (Above(p.Place) & Above(d.Position+p.Fewest-1) & v.coversPeriod(lead, i) &^ v.coversPeriod(own, i)).Has(copies) {
			from, _ := v.bounds(i)
			return from
		}
	}
	return 0
}
