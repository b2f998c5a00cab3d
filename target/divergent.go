package target

import (
	"context"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/flow"
	"github.com/ais/ais/mountpath/space"
	"github.com/ais/ais/mountpath/volume"
	"github.com/ais/ais/target/audit"
	"github.com/ais/ais/target/internal/neighbor"
	"github.com/ais/ais/target/internal/uncommitted"
	"github.com/ais/ais/target/replica"
)

// compareAgain is how long copies are left alone that differ, before it is looked whether they still do: a write may be on its way.
const compareAgain = time.Second

// compareAtOnce is how many slots are compared concurrently.
const compareAtOnce = 8

// compareCopies compares the slots of which this target is the home, and that lie on some mountpaths, with their other copies. Where
// whole copies differ, what is newest is put on all of them: of each version of a name the highest stamp wins, a delete too.
// pulse is called after each slot, from several goroutines.
func (t *Target) compareCopies(ctx context.Context, mounts []*mount, pulse func()) error {
	suspects, err := t.suspects(ctx, mounts)
	if err != nil {
		return err
	}
	var mu sync.Mutex
	seen := map[*candidate]map[audit.Difference]bool{}
	err = flow.Each(ctx, compareAtOnce, suspects, func(ctx context.Context, c *candidate) error {
		defer pulse()
		found, err := t.differences(ctx, c)
		mu.Lock()
		defer mu.Unlock()
		if len(found) > 0 {
			seen[c] = found
		}
		return err
	})
	if err != nil || len(seen) == 0 {
		return err
	}
	_ = flow.Sleep(ctx, compareAgain)
	return flow.Each(ctx, compareAtOnce, slices.Collect(maps.Keys(seen)), func(ctx context.Context, c *candidate) error {
		defer pulse()
		return t.repairDifferences(ctx, c, seen[c])
	})
}

// repairDifferences reconciles a slot if any of the differences that were seen is still there.
func (t *Target) repairDifferences(ctx context.Context, c *candidate, seen map[audit.Difference]bool) error {
	now, err := t.differences(ctx, c)
	if err != nil {
		return err
	}
	maps.DeleteFunc(now, func(d audit.Difference, _ bool) bool { return !seen[d] })
	stay := len(now)
	if stay == 0 {
		return nil
	}
	if err := t.reconcile(ctx, c); err != nil {
		return err
	}
	left, err := t.differences(ctx, c)
	if err != nil {
		return err
	}
	t.inspected.of(t.disks.View(c.s.ID(), 1).LeadDisk(1).Path.ID, func(x *inspectedMount) {
		x.found, x.repaired = x.found+int64(stay), x.repaired+int64(max(0, stay-len(left)))
	})
	t.opt.Logger.Warn("replicas of a slot differed", "slot", c.s.ID(), "objects", stay, "left", len(left))
	return nil
}

// suspects are the slots whose copies are whole and have different digests. Digests count tombstones, which each copy drops by itself.
func (t *Target) suspects(ctx context.Context, mounts []*mount) (found []*candidate, err error) {
	m, most, classes := t.cluster.Load(), mostOf(t.classes()), t.classes()
	var all []*candidate
	for _, slot := range t.scope {
		s := t.slots.At(slot)
		state, view := s.Inspect(most)
		if state.ReadyUnder(m) && wholeIn(view, 0, classes) && slices.Contains(mounts, view.LeadDisk(1)) {
			all = append(all, &candidate{s: s, m: m, st: t.standingOf(m, slot, most), classes: classes})
		}
	}
	t.askStates(ctx, m, all)
	for _, c := range all {
		for _, class := range classes {
			states, err := t.statesOf(c, class, t.disks.Replicas(c.s.ID(), class))
			if err != nil {
				return nil, err
			}
			if slices.ContainsFunc(states, func(s replica.SlotState) bool { return s.Sum != states[0].Sum || s.Count != states[0].Count }) {
				found = append(found, c)
				break
			}
		}
	}
	return found, nil
}

// copyOfSlot is all that one copy holds of a slot: a mountpath here, or another target.
type copyOfSlot struct {
	node  ais.NodeID
	mount *mount // nil: it is on another target
	items map[itemKey]*volume.Item
}

// copiesOf lists the whole copies of a slot for one count of copies, that of the home's first mountpath before the others.
func (t *Target) copiesOf(ctx context.Context, c *candidate, class int) (all []copyOfSlot, err error) {
	if !slices.Contains(c.m.Group(c.s.ID(), class), t.opt.Self) {
		return nil, nil
	}
	for _, mount := range t.disks.Replicas(c.s.ID(), class) {
		st, err := mount.Serving()
		if err != nil {
			return nil, err
		}
		x := copyOfSlot{node: t.opt.Self, mount: mount, items: map[itemKey]*volume.Item{}}
		if err := neighbor.LogAfter(st, c.s.ID(), class, ais.Stamp{}, x.items); err != nil {
			return nil, err
		}
		all = append(all, x)
	}
	for _, id := range c.m.Group(c.s.ID(), class) {
		if id == t.opt.Self || !slices.Contains(c.whole, id) {
			continue
		}
		items, err := t.neighbors.ScanAll(ctx, id, c.m, c.s.ID(), class, ais.Stamp{}, func(w *replica.Word) bool { return w.Whole })
		if err != nil {
			return nil, err
		}
		all = append(all, copyOfSlot{node: id, items: newestOf(items)})
	}
	return all, nil
}

// differences are those between the copies of a slot that users could see.
func (t *Target) differences(ctx context.Context, c *candidate) (map[audit.Difference]bool, error) {
	found := map[audit.Difference]bool{}
	for _, class := range c.classes {
		copies, err := t.copiesOf(ctx, c, class)
		if err != nil {
			return nil, err
		}
		listed := make([]audit.Listed, len(copies))
		for i := range copies {
			listed[i].Node = copies[i].node
			for _, it := range copies[i].items {
				listed[i].Items = append(listed[i].Items, *it)
			}
		}
		for _, d := range audit.Compare(c.s.ID(), listed) {
			found[d] = true
		}
	}
	return found, nil
}

// reconcile puts what is newest on all copies of a slot.
func (t *Target) reconcile(ctx context.Context, c *candidate) error {
	if err := c.s.BeginRepair(); err != nil {
		return err
	}
	defer c.s.EndRepair()
	for _, class := range c.classes {
		copies, err := t.copiesOf(ctx, c, class)
		if err != nil || len(copies) == 0 {
			return err
		}
		tn, err := c.s.TenureUnder(c.m, class)
		if err != nil {
			return err
		}
		mounts := t.disks.Replicas(c.s.ID(), class)
		newest, from := map[itemKey]*volume.Item{}, map[itemKey]ais.NodeID{}
		for _, x := range copies {
			for k, it := range x.items {
				if old, ok := newest[k]; !ok || old.Modified.Less(it.Modified) {
					newest[k], from[k] = it, x.node
				}
			}
		}
		for _, it := range uncommitted.InOrder(newest) {
			k := neighbor.KeyOf(it)
			gone := it.Kind == volume.ItemTombstone || it.Kind == volume.ItemClosed
			behind := slices.ContainsFunc(copies, func(x copyOfSlot) bool {
				has, ok := x.items[k]
				_, open := x.items[itemKey{Bucket: k.Bucket, Name: k.Name, Upload: k.Upload}]
				return k.Closing && open || !ok && !gone || ok && has.Modified.Less(it.Modified)
			})
			if !behind {
				continue
			}
			if t.hasFeed(it.Bucket) { // readers may have passed its position on a home that lacked it
				if err := t.repairWithNewStamp(ctx, c.s, tn, mounts, it, from[k]); err != nil {
					return err
				}
				continue
			}
			if from[k] != t.opt.Self {
				if _, err := t.neighbors.Pull(space.Raise(ctx, space.Restore), from[k], c.s.ID(), []volume.Item{*it}, mounts, false); err != nil {
					return err
				}
			}
			if err := t.spread(ctx, c.s.ID(), tn, mounts, it); err != nil {
				return err
			}
		}
	}
	return nil
}
