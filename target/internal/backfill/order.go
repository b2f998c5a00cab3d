package backfill

import (
	"context"
	"slices"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/internal/disk/disktime"
	"github.com/ais/ais/target/internal/diskset"
	"github.com/ais/ais/target/internal/neighbor"
	"github.com/ais/ais/target/precopy"
	"github.com/ais/ais/target/replica"
)

// order decides how urgent each slot is, and from where it is pre-copied.
type order struct {
	opt *Options
	m   *cmap.Map
}

// group is the slots of one disk class.
type group struct {
	behind    []ais.Slot // they lack only the writes that they have missed
	unstarted []ais.Slot
	tasks     []precopy.Task // for unstarted
}

// slotWork is what one slot needs.
type slotWork struct {
	tasks      []precopy.Task // the copy counts that must be copied from their beginning
	class      disktime.Class // of its most urgent copy count
	takingOver bool           // this target is its home, but does not serve it yet
}

func (o order) groups(ctx context.Context, due *ais.SlotSet) (groups [disktime.Move + 1]group) {
	counts := o.opt.Buckets.Counts()
	oldHolders := o.askOldHolders(ctx, due, counts)
	for slot := range due.All() {
		o.opt.Budget.Visit(ctx)
		work := o.workOf(slot, counts, oldHolders)
		g := &groups[work.class]
		if len(work.tasks) == 0 {
			g.behind = append(g.behind, slot)
		} else {
			g.unstarted = append(g.unstarted, slot)
			g.tasks = append(g.tasks, work.tasks...)
		}
	}
	return groups
}

// askOldHolders asks the oldest replica sets about the slots that must be copied from their beginning. The map does not
// show which slots a failed disk had. It does get a new version, so the next pass asks again.
func (o order) askOldHolders(ctx context.Context, due *ais.SlotSet, counts []int) neighbor.Answers {
	questions := neighbor.Questions{}
	for slot := range due.All() {
		o.opt.Budget.Visit(ctx)
		for _, copies := range counts {
			if len(o.opt.Disks.View(slot, copies).Unstarted(slot, copies)) == 0 {
				continue
			}
			for _, id := range o.opt.Cluster.Standing(o.m, slot, copies).Chain[0].Nodes {
				if id != o.opt.Self && running(o.m, id) {
					questions.Add(id, copies, slot)
				}
			}
		}
	}
	return o.opt.Neighbors.Words(ctx, o.m, questions)
}

func (o order) workOf(slot ais.Slot, counts []int, oldHolders neighbor.Answers) slotWork {
	state := o.opt.Slots.At(slot).Survey(counts)
	isHome := state.Home == o.opt.Self
	work := slotWork{class: disktime.Move, takingOver: isHome && !state.Ready}
	if state.Map != o.m {
		return work
	}
	above := max(state.Rank, state.View.Unfilled(countSet(counts)))
	for i, copies := range counts {
		v := state.Counts[i].View
		if copies <= above || v.Full.Has(copies) {
			continue
		}
		st := state.Counts[i].Standing
		work.class = min(work.class, o.urgency(v, st, oldHolders))
		task := precopy.Task{
			Log:        precopy.Log{Slot: slot, Copies: uint8(copies)},
			From:       o.sources(v, st, state.Home),
			InSyncOnly: !isHome,
			To:         v.Unstarted(slot, copies),
		}
		if len(task.From) > 0 && len(task.To) > 0 {
			work.tasks = append(work.tasks, task)
		}
	}
	return work
}

// urgency returns the class of a backfill, by how many copies of the slot's oldest replica set are left.
func (o order) urgency(v *diskset.View, st *replica.Standing, oldHolders neighbor.Answers) disktime.Class {
	members := st.Chain[0].Nodes
	left := 0
	for _, id := range members {
		word, ok := oldHolders.Word(id, st.Copies, st.Slot)
		lost := ok && word.Cut == st.Map.Cut() && len(word.Groups) > 0 && !word.Groups[0]
		if id != o.opt.Self && running(st.Map, id) && !lost {
			left++
		}
	}
	if left == len(members) {
		return disktime.Move
	}
	for _, role := range v.Roles {
		if role.InSync.Has(st.Copies) {
			left++
		}
	}
	return disktime.ForRepair(left - 1)
}

// sources returns the nodes from which a copy count of a slot may be backfilled, beginning with the one that CopySlot
// asks first. That is this target if another of its disks is in sync.
func (o order) sources(v *diskset.View, st *replica.Standing, home ais.NodeID) []ais.NodeID {
	switch {
	case v.InSync.Has(st.Copies):
		return []ais.NodeID{o.opt.Self}
	case home == 0:
		return nil
	case home != o.opt.Self:
		return []ais.NodeID{home}
	}
	inquiry := neighbor.NewInquiry(v, st, o.opt.Self)
	first := inquiry.Next(nil)
	if first == 0 {
		return nil
	}
	others := slices.DeleteFunc(inquiry.Ask(o.opt.Self), func(id ais.NodeID) bool { return id == first || !running(o.m, id) })
	return append([]ais.NodeID{first}, others...)
}

func running(m *cmap.Map, id ais.NodeID) bool {
	node, ok := m.Node(id)
	return ok && (node.State == cmap.Alive || node.State == cmap.Decommission)
}
