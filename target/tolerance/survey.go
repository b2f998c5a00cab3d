package tolerance

import (
	"slices"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
)

// Survey is what the nodes have said under one map. Its methods change neither it nor its reports.
type Survey struct {
	Map     *cmap.Map
	Reports []*Report             // of the targets that answered
	Voters  map[ais.NodeID]bool   // all that vote, and whether each answered; needed only for a Removal
	Sizes   map[ais.NodeID]*Sizes // for the bytes of a Repair, and the room that a moving shard needs
	Auto    func(ais.SetID) bool  // whether a set belongs to the policy auto; may be nil

	Question Question // that the reports answer
	Rest     *Rest    // nil if they list all sets
}

func (s Survey) report(id ais.NodeID) *Report {
	for _, r := range s.Reports {
		if r.Node == id {
			return r
		}
	}
	return nil
}

func (s Survey) inState(id ais.NodeID, state cmap.State) bool {
	n, ok := s.Map.Node(id)
	return ok && n.State == state
}

// silent returns the targets that did not answer, except those that a settled map has replaced.
func (s Survey) silent() (ids []ais.NodeID) {
	for _, t := range s.Map.Targets() {
		if s.report(t.ID) == nil && !s.replaced(t) {
			ids = append(ids, t.ID)
		}
	}
	return ids
}

// nothingAway reports whether all targets have answered, and none waits for a lost disk.
func (s Survey) nothingAway() bool {
	awaited := func(d Disk) bool { return d.Offline && readSlots(d.Missed).Count() > 0 }
	waits := func(r *Report) bool { return slices.ContainsFunc(r.Disks, awaited) }
	return len(s.silent()) == 0 && !slices.ContainsFunc(s.Reports, waits)
}

// replaced reports whether a target is out, and its slots are on other nodes.
func (s Survey) replaced(t *cmap.Node) bool {
	return t.State == cmap.Out && (t.Since <= s.Map.Settled() || !s.Map.WasMember(t.ID))
}

// edit returns the survey with each report replaced. A nil result leaves the report out.
func (s Survey) edit(replace func(*Report) *Report) Survey {
	reports := s.Reports
	s.Reports = nil
	for _, r := range reports {
		if next := replace(r); next != nil {
			s.Reports = append(s.Reports, next)
		}
	}
	return s
}

// staying leaves out the nodes in maintenance, which may be switched off at any time, except the given ones.
func (s Survey) staying(except ...ais.NodeID) Survey {
	return s.edit(func(r *Report) *Report {
		if s.inState(r.Node, cmap.Maintenance) && !slices.Contains(except, r.Node) {
			return nil
		}
		return r
	})
}

// except leaves out the reports of some nodes.
func (s Survey) except(nodes map[ais.NodeID]bool) Survey {
	return s.edit(func(r *Report) *Report {
		if nodes[r.Node] {
			return nil
		}
		return r
	})
}

// undamaged counts each disk with unrepaired damage as one that has failed, because the damage may be in any slot.
func (s Survey) undamaged() Survey {
	return s.edit(func(r *Report) *Report {
		if r.Damaged == 0 {
			return r
		}
		next := *r
		next.Replicas = nil
		for _, x := range r.Replicas {
			x.Disks = slices.Clone(x.Disks)
			for i, disks := range x.Disks {
				x.Disks[i] = byte(max(int(disks)-r.Damaged, 0))
			}
			next.Replicas = append(next.Replicas, x)
		}
		return &next
	})
}

// sets returns all sets that some entry points into, in order.
func (s Survey) sets() (all []ais.SetID) {
	for _, r := range s.Reports {
		for _, sets := range r.Sets {
			all = append(all, sets...)
		}
	}
	slices.Sort(all)
	return slices.Compact(all)
}

// LacksShards reports whether a shard of a set in use is in no report.
func (s Survey) LacksShards() bool {
	return slices.ContainsFunc(s.sets(), Locate(s.Reports).incomplete)
}

// Confirmed corrects a survey by a later one. The targets do not answer at the same instant, so a set that is written,
// moved or freed meanwhile seems to lack shards. A shard counts as missing only if both surveys lack and need it.
func (s Survey) Confirmed(later Survey) Survey {
	if later.Unlisted() {
		return s
	}
	seen := Locate(s.Reports)
	stillUsed := later.sets()
	freed := func(set ais.SetID) bool {
		_, used := slices.BinarySearch(stillUsed, set)
		return !used && seen.incomplete(set)
	}
	return s.edit(func(r *Report) *Report {
		again := later.report(r.Node)
		if again == nil || !slices.EqualFunc(r.Disks, again.Disks, sameDisk) {
			return r
		}
		next := *r
		next.Sets = map[ais.BucketID][]ais.SetID{}
		for bucket, sets := range r.Sets {
			next.Sets[bucket] = slices.DeleteFunc(slices.Clone(sets), freed)
		}
		next.Disks = slices.Clone(r.Disks)
		for i := range next.Disks {
			both := slices.Concat(r.Disks[i].Shards, again.Disks[i].Shards)
			slices.Sort(both)
			next.Disks[i].Shards = slices.Compact(both)
		}
		return &next
	})
}

func sameDisk(a, b Disk) bool { return a.ID == b.ID && a.Offline == b.Offline }

// readSlots decodes a set of slots. A malformed one is empty.
func readSlots(b []byte) *ais.SlotSet {
	slots, err := ais.ReadSlotSet(b)
	if err != nil {
		return &ais.SlotSet{}
	}
	return slots
}

func addSlots(to, from *ais.SlotSet) {
	for i := range to {
		to[i] |= from[i]
	}
}
