package clusterstatus

import (
	"context"
	"fmt"
	"slices"

	"github.com/ais/ais"
	api "github.com/ais/ais/api/client"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/cmap/autocode"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/cmap/room"
	"github.com/ais/ais/internal/plural"
	"github.com/ais/ais/target/tolerance"
)

// TooWide returns the buckets with the policy auto that have wider sets than a choice allows.
func TooWide(view *control.View, auto control.Auto, all map[ais.BucketID]tolerance.Bucket) (buckets []*ais.Bucket) {
	for _, b := range view.Buckets() {
		if b.Policy == ais.PolicyAuto && !b.Deleting && all[b.ID].Widest > auto.Widest {
			buckets = append(buckets, b)
		}
	}
	return buckets
}

// narrowingCost says whether the sets of the policy auto must be narrowed before a node or disk in service can leave. It
// refuses if they would not fit then.
func (cs *Service) narrowingCost(ctx context.Context, view *control.View, d control.Departure) (Cost, error) {
	if !view.UsesAuto() || view.Disks(d.Node) == nil {
		return Cost{}, nil
	}
	disks := autocode.Disks(view, d)
	after, now := autocode.Choose(disks), cs.tolerances(ctx)
	buckets := TooWide(view, after, now)
	if len(buckets) == 0 {
		return Cost{}, nil
	}
	load := cs.survey(ctx, view.Map()).loadWithout(view, d, after.Pooled)
	usages := cs.usages(ctx, buckets)
	for _, b := range buckets {
		if u := usages[b.Name]; u != nil { // what cannot be measured is taken to fit
			load.takeOut(u.Bytes+u.UploadBytes, now[b.ID].Widest)
		}
	}
	policy := after.Policy().Explicit()
	if fits := load.part(room.Fit(disks, policy).Bytes); load.rewritten > fits {
		return Cost{}, ais.Errorf(ais.Precondition, "without %s, the policy auto means %s, and only about %d of its %d MiB would fit: "+
			"add capacity or delete objects first, or use --force, which leaves them less safe", describeDeparture(d), policy, fits>>20, load.rewritten>>20)
	}
	warning := fmt.Sprintf("%s stays in service until the coded sets of %s are rewritten as %s", describeDeparture(d), plural.Of(len(buckets), "bucket"), policy)
	return Cost{Warnings: []string{warning}, Departure: &d}, nil
}

func describeDeparture(d control.Departure) string {
	if d.Disk == 0 {
		return fmt.Sprintf("node %s", d.Node)
	}
	return fmt.Sprintf("disk %s of node %s", d.Disk, d.Node)
}

// shardLoad is the bytes on the disks that take shards.
type shardLoad struct {
	size      int64 // of those that stay
	used      int64 // of all, by what keeps its form
	shards    int64 // the part of that in shards
	rewritten int64 // of objects that get another form, without their redundancy
}

// loadWithout measures the disks before a departure. Without a capacity pool afterwards, all disks count.
func (s *survey) loadWithout(view *control.View, d control.Departure, pooled bool) (load shardLoad) {
	staying := map[string]int64{}
	for _, disk := range autocode.Disks(view, d) {
		staying[disk.Name] = disk.Size
	}
	for _, n := range s.nodes {
		if n.report == nil {
			continue
		}
		if n.report.Shards != nil {
			load.shards += n.report.Shards.Bytes
		}
		disks := n.report.Mountpaths
		if pooled {
			disks = shardPool(disks)
		}
		for _, m := range disks {
			load.used += m.Used - m.WaitingBytes
			if m.State == api.StateEnabled {
				load.size += staying[m.ID]
			}
		}
	}
	return load
}

// takeOut moves a bucket from used to rewritten. All its objects are taken to be in sets with so many data shards, as
// far as there are shards. Compressed ones take less.
func (l *shardLoad) takeOut(objects int64, data int) {
	width := int64(data + control.AutoParity)
	shard := min(objects/int64(data), l.shards/width)
	l.shards -= shard * width
	l.used -= shard * width
	l.rewritten += shard * int64(data)
}

// part returns how much of the room on empty disks the other data leaves.
func (l *shardLoad) part(room int64) int64 {
	return int64(float64(room) * float64(max(l.size-l.used, 0)) / float64(max(l.size, 1)))
}

// lastingPolicy returns the policy by which to judge a removal. The policy auto follows it down to copies, or with a
// capacity pool to the narrowest code.
func lastingPolicy(view *control.View, b *ais.Bucket) ais.Policy {
	policy := view.Policy(b)
	switch {
	case !policy.Auto:
		return policy
	case view.Auto().Pooled:
		return control.Auto{Data: min(policy.Data, 1)}.Policy()
	}
	return control.Auto{}.Policy()
}

// stayingMembers counts a member, and the others that are not about to leave.
func stayingMembers(view *control.View, id ais.NodeID) int {
	leaves := func(n *cmap.Node) bool { return n.ID != id && view.Departs(control.Departure{Node: n.ID}) }
	return len(slices.DeleteFunc(view.Map().Members(), leaves))
}

// withoutDeparting returns those of a node's disks that are not about to leave.
func withoutDeparting(view *control.View, node ais.NodeID, disks []api.Mountpath) []api.Mountpath {
	return slices.DeleteFunc(slices.Clone(disks), func(m api.Mountpath) bool {
		_, departs := DepartureOf(view, node, m)
		return departs
	})
}

// DepartureOf returns the planned departure of a disk, if it has one.
func DepartureOf(view *control.View, node ais.NodeID, disk api.Mountpath) (control.Departure, bool) {
	d := control.Departure{Node: node}
	err := d.Disk.UnmarshalText([]byte(disk.ID))
	return d, err == nil && view.Departs(d)
}

// policyOn returns the policy that a node's disks have to carry. The code of auto stays while one is out of service.
func policyOn(view *control.View, b *ais.Bucket, disks []api.Mountpath) ais.Policy {
	if slices.ContainsFunc(disks, func(m api.Mountpath) bool { return isOffline(&m) || m.State == "disabling" }) {
		return view.Policy(b)
	}
	return lastingPolicy(view, b)
}
