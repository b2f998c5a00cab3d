package claims

import (
	"slices"

	"github.com/ais/ais"
	"github.com/ais/ais/target/replica"
)

// evidence is what some disks of a node can show for a slot.
type evidence struct {
	spans   []Span
	inSync  Counts
	partial bool // another disk of the node may have more
}

// Witness reports, for each replica set in a slot's history, whether the node holds all that the set acknowledged. The
// first result rests on the lead disk alone, without what it got before it was lost: for the rest a live peer is a better
// source. The second ends with a waiver if the node lacks writes that no awaited disk can bring back. Only an
// operator waives what damage has hidden.
func (v *Verdict) Witness(st *replica.Standing, self ais.NodeID) (firm, all []bool) {
	awaited := v.Awaited || slices.ContainsFunc(v.Disks, func(d Disk) bool { return !d.Readable })

	lead := &v.Disks[v.Lead(st.Copies)]
	interrupted := func(s Span) bool { return !s.Complete && !s.open() }
	leadSpans := slices.DeleteFunc(lead.usable(), interrupted)
	firm = v.witness(evidence{spans: leadSpans, inSync: v.InSync, partial: awaited}, st, self)
	all = v.witness(evidence{spans: v.appendUsable(nil), inSync: v.InSync, partial: awaited}, st, self)
	if awaited || v.Doubted.Has(st.Copies) {
		return firm, all
	}
	if v.Outdated.Has(st.Copies) {
		if _, local := v.Horizon(st, self); local {
			return firm, all // its own disks can check those records, and it may then be a witness
		}
	}
	if slices.Contains(all, false) && st.Had(self) {
		return firm, replica.Waive(all)
	}
	return firm, all
}

// Undoubted returns the verdict that holds for the keys which are not in doubt.
func (v *Verdict) Undoubted() *Verdict {
	undoubted := *v
	undoubted.Doubted = None
	return &undoubted
}

// Alone reports, for each replica set in a slot's history, whether one disk holds all that the set acknowledged.
func (v *Verdict) Alone(disk int, st *replica.Standing, self ais.NodeID) []bool {
	own := evidence{spans: v.Disks[disk].usable(), inSync: v.Roles[disk].InSync, partial: true}
	return v.witness(own, st, self)
}

func (v *Verdict) witness(e evidence, st *replica.Standing, self ais.NodeID) []bool {
	holds := make([]bool, len(st.Chain))
	if v.Outdated.Has(st.Copies) {
		return holds
	}
	for i, set := range st.Chain {
		switch {
		case set.Version == 0: // all targets must answer, with whatever they have
			holds[i] = slices.Contains(set.Nodes, self) && !e.partial
		case len(set.Nodes) == 0 && e.inSync.Has(st.Copies): // no member is left that could have more
			holds[i] = true
		default:
			holds[i] = v.replicaSet(st, i, self).coveredBy(e.spans).Has(st.Copies)
		}
	}
	return holds
}

// replicaSet returns the maps of replica set i in a slot's history.
func (v *Verdict) replicaSet(st *replica.Standing, i int, self ais.NodeID) interval {
	in := interval{from: v.moment(st.Chain[i].Version), to: Forever, first: i == 0}
	if i+1 < len(st.Chain) {
		in.to = v.moment(st.Chain[i+1].Version) - 1
	}
	if slices.Contains(st.Chain[i].Nodes, self) {
		in.member = All
	}
	return in
}

// Redundancy returns, for each replica set in a slot's history, how many of the node's disks must fail before it is no
// witness any more.
func (v *Verdict) Redundancy(st *replica.Standing, self ais.NodeID) []byte {
	_, together := v.Witness(st, self)
	disks := make([]byte, len(st.Chain))
	for i := range v.Disks {
		if !v.assigned(v.Disks[i].Position).writes.Has(st.Copies) {
			continue
		}
		for set, alone := range v.Alone(i, st, self) {
			if alone {
				disks[set]++
			}
		}
	}
	for set := range disks {
		if together[set] {
			disks[set] = max(disks[set], 1)
		}
	}
	return disks
}

// Horizon returns the last map under which outdated records may have been written and then deleted for good. Tombstones
// are purged only while the history has one replica set, and not since a disk with outdated records began a span.
// local reports whether the other disks have every write up to that map.
func (v *Verdict) Horizon(st *replica.Standing, self ais.NodeID) (horizon replica.Moment, local bool) {
	purgeable := v.replicaSet(st, 0, self)
	for i := range v.Disks {
		d := &v.Disks[i]
		if !d.Outdated().Has(st.Copies) {
			continue
		}
		for _, s := range d.Claim.Spans {
			if s.Counts.Has(st.Copies) {
				purgeable.to = min(purgeable.to, s.From-1)
			}
		}
	}
	wasReplica := st.Chain[0].Version != 0 && purgeable.member != None
	local = wasReplica && purgeable.coveredBy(v.appendUsable(nil)).Has(st.Copies)
	return purgeable.to, local
}
