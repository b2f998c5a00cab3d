package precopy

import (
	"context"
	"slices"
	"sync"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/flow"
	"github.com/ais/ais/mountpath/space"
)

// freeSeeks is what a walk may cost beyond one seek for each item that it is to find.
const freeSeeks = 32

// offer is a source for one log.
type offer struct {
	Holding
	origin origin
	disk   *SourceDisk
}

// answer is what a node has replied to Locate.
type answer map[Log]offer

func locate(ctx context.Context, source Source, tasks []Task) map[ais.NodeID]answer {
	logs := map[ais.NodeID][]Log{}
	for i := range tasks {
		for _, node := range tasks[i].From {
			logs[node] = append(logs[node], tasks[i].Log)
		}
	}
	var mu sync.Mutex
	answers := map[ais.NodeID]answer{}
	flow.Entries(logs, func(node ais.NodeID, logs []Log) {
		located, _ := source.LocateLogs(ctx, node, Locate{Logs: logs}) // a node that fails offers nothing
		a := answer{}
		for i := range located.Disks {
			disk := &located.Disks[i]
			for _, h := range disk.Holdings {
				a[h.Log] = offer{Holding: h, origin: origin{node, disk.ID}, disk: disk}
			}
		}
		mu.Lock()
		defer mu.Unlock()
		answers[node] = a
	})
	return answers
}

// plan decides which logs are copied, and from where.
type plan struct {
	opt        *Options
	pages      chan struct{} // holds an item for each page in memory
	streams    map[origin]*stream
	sinks      map[Destination]*sink
	assigned   []transfer
	unfinished ais.SlotSet
}

func newPlan(opt *Options) *plan {
	return &plan{opt: opt, pages: make(chan struct{}, opt.Pages), streams: map[origin]*stream{}, sinks: map[Destination]*sink{}}
}

// transfer is the copy of one log to one disk.
type transfer struct {
	from    offer
	to      Destination
	lacking int64 // items, by the difference of the counts
	begun   bool
}

// choose returns the transfers that are worth a walk. Those that have begun come first.
func (p *plan) choose(tasks []Task, answers map[ais.NodeID]answer) []transfer {
	var resumed, fresh []transfer
	lacking := map[origin]int64{}
	for i := range tasks {
		task := &tasks[i]
		from, found := task.bestOffer(answers)
		if !found {
			p.unfinished.Add(task.Log.Slot)
			continue
		}
		for _, to := range task.To {
			held := int64(to.Store.SlotDigest(task.Log.Slot, task.Log.Copies).Count)
			t := transfer{from: from, to: to, lacking: max(0, from.Items-held)}
			_, t.begun = to.Progress.position(task.Log, from.origin)
			switch {
			case t.begun:
				resumed = append(resumed, t)
			case 4*t.lacking > from.Items: // a walk also reads what the destination has
				fresh = append(fresh, t)
				lacking[from.origin] += t.lacking
			}
		}
	}
	fresh = slices.DeleteFunc(fresh, func(t transfer) bool { return t.from.disk.Seeks > lacking[t.from.origin]+freeSeeks })
	return append(resumed, fresh...)
}

// bestOffer prefers a source that is in sync, then one from which the copy has begun, then the one with the most items.
func (t *Task) bestOffer(answers map[ais.NodeID]answer) (best offer, found bool) {
	for _, node := range t.From {
		o, ok := answers[node][t.Log]
		if ok && (o.InSync || !t.InSyncOnly) && (!found || t.prefers(o, best)) {
			best = o
			found = true
		}
	}
	return best, found
}

func (t *Task) prefers(a, b offer) bool {
	_, begunA := t.To[0].Progress.position(t.Log, a.origin)
	_, begunB := t.To[0].Progress.position(t.Log, b.origin)
	switch {
	case a.InSync != b.InSync:
		return a.InSync
	case begunA != begunB:
		return begunA
	}
	return a.Items > b.Items
}

// assign gives transfers to streams and sinks. A walk finishes all its slots at the end, so a disk gets only as many as
// should fit. Otherwise it would fill up without one complete slot.
func (p *plan) assign(transfers []transfer) {
	roomBytes := map[Destination]int64{}
	for _, t := range transfers {
		if p.sinks[t.to] == nil {
			p.sinks[t.to] = newSink(p.opt, t.to)
			roomBytes[t.to] = t.to.Store.Space().Room(space.Restore) / 10 * 9
		}
		roomBytes[t.to] -= t.lacking * t.from.disk.ItemBytes
		if roomBytes[t.to] < 0 && !t.begun {
			p.unfinished.Add(t.from.Log.Slot)
			continue
		}
		from := t.from.origin
		if p.streams[from] == nil {
			p.streams[from] = &stream{opt: p.opt, origin: from, pages: p.pages}
		}
		p.streams[from].add(t.from.Log, p.sinks[t.to])
		p.assigned = append(p.assigned, t)
	}
}
