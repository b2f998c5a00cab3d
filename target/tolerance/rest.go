package tolerance

import (
	"math"
	"slices"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/target/erasure/tally"
)

// Rest is what a survey of a large cluster knows of the sets that its reports do not list. Figures are estimated from
// the sample. Whether data depends on a Removal is not: it is presumed to, unless the balance or the census rules it out.
type Rest struct {
	sample []Range
	scale  int         // one in so many sets is in the sample
	faulty []ais.SetID // in order; they are listed for a fault of their own, and stand for no others

	balance balance
	census  *Census // nil, or finished with no loss since
	awaited bool    // a census would tell more, and is not finished
	// unnamed: some sets are incomplete, and too many for the balance to name. The sample may have none of them.
	unnamed bool
}

// balance is the result of a comparison of all totals.
type balance struct {
	// holds: a set that is not among incomplete has all its shards or none, apart from those assigned to without.
	holds      bool
	without    ais.NodeID
	incomplete []ais.SetID
	epochs     uint64 // see Survey.epochs
}

// weight returns how many sets a listed one stands for. r may be nil.
func (r *Rest) weight(set ais.SetID) int {
	if r == nil || r.isFaulty(set) || !inRanges(r.sample, set) {
		return 1
	}
	return r.scale
}

// mayLack reports whether a set of a code that is not listed has to be presumed to lack a shard.
func (r *Rest) mayLack(code tally.Code) bool {
	return r.unnamed && (r.census == nil || r.census.depth[code] > 0)
}

func (r *Rest) isFaulty(set ais.SetID) bool {
	_, found := slices.BinarySearch(r.faulty, set)
	return found
}

// Roster is a fingerprint of the map, and of the targets that have answered. While it stays the same, they have lost no
// shard, and given none to another node. It is 0 if that cannot be told.
func (s Survey) Roster() uint64 {
	mayTakeShards := func(t *cmap.Node) bool { return !t.Still() && s.report(t.ID) == nil }
	if len(s.counting()) > 0 || slices.ContainsFunc(s.Map.Targets(), mayTakeShards) {
		return 0
	}
	return tally.Fingerprint(s.epochs(), uint64(s.Map.Version())) | 1
}

// epochs is a fingerprint of the targets that have answered, and of their losses.
func (s Survey) epochs() (hash uint64) {
	for _, r := range s.Reports {
		if r.Totals != nil {
			hash += tally.Fingerprint(uint64(r.Node), r.Totals.Epoch)
		}
	}
	return hash
}

// counting returns the targets that have answered without totals for the map.
func (s Survey) counting() (ids []ais.NodeID) {
	placement := tally.Placement(s.Map)
	for _, r := range s.Reports {
		if r.Totals == nil || r.Totals.Placement != placement {
			ids = append(ids, r.Node)
		}
	}
	return ids
}

// codes returns the codes of the sets that a bucket's entries point into, listed or not.
func (s Survey) codes(bucket ais.BucketID) (codes []tally.Code) {
	for _, r := range s.Reports {
		for _, use := range r.Uses {
			if use.Bucket == bucket && !slices.Contains(codes, use.Code) {
				codes = append(codes, use.Code)
			}
		}
	}
	return codes
}

// typical returns the listed sets of a code that stand for the others, of whatever bucket.
func (s Survey) typical(code tally.Code) []ais.SetID {
	return slices.DeleteFunc(s.sets(), func(set ais.SetID) bool { return tally.CodeOf(set) != code || s.Rest.isFaulty(set) })
}

// presume reports whether a set of a bucket that is not listed may be unavailable, or lost, without a removal.
func (s Survey) presume(bucket ais.BucketID, x Removal) (unavailable, lost bool) {
	if s.Rest == nil || x.Empty() {
		return false, false
	}
	codes := s.codes(bucket)
	if len(s.counting()) > 0 {
		return len(codes) > 0, len(codes) > 0 && !x.Temporary
	}
	unseen, _ := s.unseen(x)
	for _, code := range codes {
		holds := s.mostOn(code, x, 0) > 0
		if holds && s.mostMissing(code, s.withMaintenance(x), s.provesReadable(code)) > code.Parity {
			unavailable = true
		}
		if (holds || unseen) && s.mostMissing(code, x, !unseen && s.seesAll(code)) > code.Parity {
			lost = true
		}
	}
	return unavailable, lost && !x.Temporary
}

// withMaintenance adds the nodes that staying leaves out.
func (s Survey) withMaintenance(x Removal) Removal {
	staying := s.staying(x.involved()...)
	x.Nodes = slices.Clone(x.Nodes)
	for _, r := range s.Reports {
		if staying.report(r.Node) == nil {
			x.Nodes = append(x.Nodes, r.Node)
		}
	}
	return x
}

// seesAll reports whether the balance covers each set of a code that has any reachable shard. It misses one that has
// only shards that it has left out.
func (s Survey) seesAll(code tally.Code) bool {
	hasStrays := func(r *Report) bool { return r.Totals.Most(code).Strays > 0 }
	without := s.Rest.balance.without
	return without == 0 || s.report(without) == nil && !slices.ContainsFunc(s.Reports, hasStrays)
}

// provesReadable reports whether the balance covers each readable set of a code.
func (s Survey) provesReadable(code tally.Code) bool {
	nodeShare, _ := s.shares(code)
	return s.seesAll(code) || nodeShare < code.Data
}

// mostMissing bounds the shards that a set which is not listed lacks after a removal.
func (s Survey) mostMissing(code tally.Code, x Removal, byBalance bool) int {
	most := math.MaxInt
	if byBalance && s.Rest.balance.holds {
		most = s.mostOn(code, x, s.Rest.balance.without)
	}
	if s.Rest.census != nil {
		most = min(most, s.Rest.census.depth[code]+s.mostOn(code, x, 0))
	}
	return most
}

// mostOn bounds the shards of one set that are on a removal, or that the map assigns to a further node, unless that is 0.
func (s Survey) mostOn(code tally.Code, x Removal, further ais.NodeID) (total int) {
	nodeShare, zoneShare := s.shares(code)
	held, foreign := map[string]int{}, map[string]int{}
	if further != 0 {
		held[s.zone(further)] = nodeShare
	}
	for _, r := range s.Reports {
		most := r.Totals.Most(code)
		shards := 0
		for _, d := range r.Disks {
			if !d.Offline && x.hasDisk(r.Node, d) {
				shards = min(shards+most.OnDisk, most.Held)
			}
		}
		if r.Node == further {
			shards = min(shards, most.Strays)
		}
		held[s.zone(r.Node)] += shards
		foreign[s.zone(r.Node)] += min(shards, most.Foreign)
	}
	for zone, shards := range held {
		total += min(shards, zoneShare+foreign[zone])
	}
	return total
}

// shares returns the most shards of one set that the map assigns to a node, and to a zone.
func (s Survey) shares(code tally.Code) (node, zone int) {
	for _, r := range s.Reports {
		most := r.Totals.Most(code)
		node = max(node, most.NodeShare)
		zone = max(zone, most.ZoneShare)
	}
	return node, zone
}

func (s Survey) zone(id ais.NodeID) string {
	n, ok := s.Map.Node(id)
	if !ok {
		return ""
	}
	return n.Zone
}

// addRest adds the work that the totals show, and the listed sets do not.
func (r *Repair) addRest(s Survey) {
	r.Estimated = true
	counting := s.counting()
	r.Silent = append(r.Silent, counting...)
	explained := len(counting) > 0 || len(s.silent()) > 1 || r.Unrecoverable > 0
	if !explained && !s.Rest.balance.covers(s) {
		r.Rebuild = max(r.Rebuild, 1)
	}
	if r.Move > 0 {
		return
	}
	for _, report := range s.Reports {
		if report.Totals != nil {
			r.Move += int(report.Totals.Moving)
		}
	}
}

// covers reports whether the balance holds for all nodes that have answered.
func (b balance) covers(s Survey) bool { return b.holds && s.report(b.without) == nil }
