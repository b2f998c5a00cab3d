package tolerance

import (
	"slices"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
)

// Spec is what the control state says of a bucket.
type Spec struct {
	ID        ais.BucketID
	Policy    ais.Policy
	Copies    int // replicas that hold every entry
	MinCopies int // replicas that a write needs
}

// Impact is what a Removal would cause. A target that did not answer counts as holding nothing, so Unavailable and Lost
// are the worst case. The zero value says that nothing is known.
type Impact struct {
	Assessed bool
	Buckets  map[ais.BucketID]Bucket // the tolerances without the Removal
	Paused   []ais.BucketID          // buckets that refuse writes as things are

	Unavailable map[ais.BucketID]Harm // what can be read now or after a catch-up, and not once the Removal has stopped
	Lost        map[ais.BucketID]Harm // what the Removal may hold, and nothing else holds in full
	ReadOnly    []ais.BucketID        // buckets with too few replicas left for a write
	NoQuorum    bool                  // too few voters are left
	// Indispensable says that a healthy cluster could not stop the Removal either.
	Indispensable bool
	// Presumed says that a coded set is in Unavailable or Lost only because the totals of a large cluster cannot rule
	// it out. With Counting, a later survey will know more.
	Presumed, Counting bool
	// Moving says that shards are about to change their disks. Unavailable and Lost count them where they are now, but
	// one that a set needs may move onto the Removal.
	Moving bool
	// Outdated says that the surveying node may not have the newest map. The rest then holds only for its own.
	Outdated bool
	// Comparing says that the map has not settled, although no node or disk is away. Tolerances may rise when it does.
	Comparing bool

	Silent []ais.NodeID // targets that did not answer, and are not removed themselves
	Repair Repair       // as things are, with the Removal in place
}

// Harm is a part of a bucket.
type Harm struct {
	Slots, Sets int
	Objects     int // of which all reachable copies are damaged
}

// Known reports whether all targets have answered that are to stay.
func (i Impact) Known() bool { return i.Assessed && !i.Outdated && !i.Counting && len(i.Silent) == 0 }

// Disrupts reports whether some reads or writes would fail without the Removal, as the data is placed now.
func (i Impact) Disrupts() bool { return i.NoQuorum || len(i.Unavailable) > 0 || len(i.ReadOnly) > 0 }

// Loses reports whether objects or the control state would be lost with the Removal, as the data is placed now.
func (i Impact) Loses() bool { return i.NoQuorum || len(i.Lost) > 0 }

// SafeToStop reports whether reads and writes go on without the Removal.
func (i Impact) SafeToStop() bool { return i.Known() && !i.Moving && !i.Disrupts() }

// SafeToDestroy reports whether the objects and the control state outlast the Removal.
func (i Impact) SafeToDestroy() bool { return i.Known() && !i.Moving && !i.Loses() }

// Repaired reports whether all targets have answered, and nothing remains to repair or move.
func (i Impact) Repaired() bool { return i.Known() && i.Repair.Done() }

// Impact answers for a set of nodes and disks. The result depends on the arguments alone.
func (a *Assessor) Impact(s Survey, buckets []Spec, x Removal) Impact {
	impact := Impact{Assessed: true, Buckets: map[ais.BucketID]Bucket{}, Repair: s.Repair(), Comparing: s.comparing()}
	impact.Silent = slices.DeleteFunc(s.silent(), x.hasNode)
	x = x.widened(s)
	tolerance := a.Assess(s.without(x))
	for _, b := range buckets {
		t := tolerance(b.ID, b.Policy, b.Copies)
		t.Uncertain = x.Empty() && s.leavesOpen(&t, impact.Repair)
		impact.Buckets[b.ID] = t
		if !s.writable(b, Removal{}) {
			impact.Paused = append(impact.Paused, b.ID)
		}
	}
	if x.Empty() {
		return impact
	}
	impact.NoQuorum = s.losesQuorum(x)
	impact.Moving = impact.Repair.Move > 0 || impact.Repair.shifts
	impact.Indispensable = s.indispensable(buckets, x)
	impact.Unavailable = map[ais.BucketID]Harm{}
	impact.Lost = map[ais.BucketID]Harm{}
	exposed := newExposure(a, s, x)
	for _, b := range buckets {
		unavailable, lost := exposed.of(b)
		mayBeUnavailable, mayBeLost := s.presume(b.ID, x)
		impact.presume(&unavailable, mayBeUnavailable)
		impact.presume(&lost, mayBeLost)
		if unavailable != (Harm{}) {
			impact.Unavailable[b.ID] = unavailable
		}
		if lost != (Harm{}) {
			impact.Lost[b.ID] = lost
		}
		if s.writable(b, Removal{}) && !s.writable(b, x) {
			impact.ReadOnly = append(impact.ReadOnly, b.ID)
		}
	}
	impact.Counting = impact.Presumed && s.Rest.awaited
	return impact
}

// leavesOpen reports whether a bucket may be better off than it seems. A live target that answers late counts as empty.
// And until a map has settled, as after a restore, the targets cannot vouch for all that they hold.
func (s Survey) leavesOpen(b *Bucket, repair Repair) bool {
	if len(repair.Silent) > 0 {
		return b.Degraded()
	}
	return b.Slots+b.Sets > 0 && s.comparing()
}

func (s Survey) comparing() bool {
	return s.Map.Settled() != s.Map.Version() && s.nothingAway() && !s.anyOffline()
}

func (s Survey) anyOffline() bool {
	return slices.ContainsFunc(s.Reports, func(r *Report) bool {
		return slices.ContainsFunc(r.Disks, func(d Disk) bool { return d.Offline && !d.Drained })
	})
}

func (i *Impact) presume(harm *Harm, possible bool) {
	if possible && harm.Sets == 0 {
		harm.Sets = 1
		i.Presumed = true
	}
}

// losesQuorum reports whether a voter is removed, and no majority is left that answers and is not in maintenance.
func (s Survey) losesQuorum(x Removal) bool {
	removed, left := 0, 0
	for id, answered := range s.Voters {
		if x.hasNode(id) {
			removed++
		} else if answered && !s.inState(id, cmap.Maintenance) {
			left++
		}
	}
	return removed > 0 && 2*left <= len(s.Voters)
}
