package batch

import (
	"context"
	"slices"
	"sync"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
)

const (
	// readAheadBytes is divided among the lanes, each of which holds two replies of at least replyBytesMin.
	readAheadBytes = 8 << 20
	replyBytesMin  = 256 << 10

	// A node is given up if the batch has waited so long for it. A shard may have to be scanned first, or an object fetched.
	patience     = 2 * time.Second
	longPatience = time.Minute
	// retryAfter is how long a node that has failed is avoided.
	retryAfter = 10 * time.Second
)

// lanes reads the entries of a batch ahead, from each node that stores some.
type lanes struct {
	ctx     context.Context
	service *Service
	entries []Entry
	permits []permit

	failed    []ais.NodeID
	homesOnly bool // a replica has refused a key, as it does during a backfill or a write

	// The current plan.
	version ais.MapVersion
	made    time.Time
	laneOf  []*lane // by entry; nil for one that is read singly
	all     []*lane
	cancel  context.CancelFunc
	running sync.WaitGroup
}

// lane is the share of one node.
type lane struct {
	node     ais.NodeID
	entries  []int32
	patience time.Duration
	replies  chan pooledReply // closed when the node has failed
	current  pooledReply      // what is left of the last reply
}

func newLanes(ctx context.Context, s *Service, entries []Entry, permits []permit) *lanes {
	ls := &lanes{ctx: ctx, service: s, entries: entries, permits: permits, laneOf: make([]*lane, len(entries))}
	ls.plan(0)
	return ls
}

// plan assigns the entries from first on to nodes, and starts reading them.
func (ls *lanes) plan(first int) {
	ls.stop()
	state := ls.service.state
	view := state.View()
	ls.version, ls.made = view.Map().Version(), time.Now()
	byNode := map[ais.NodeID]*lane{}
	var room [ais.CopiesMax]ais.NodeID
	for i := first; i < len(ls.entries); i++ {
		b := ls.permits[i].bucket
		slot := state.Slot(b.ID, ls.entries[i].Key)
		node, ok := ls.choose(view.Map(), slot, view.Map().AppendGroup(room[:0], slot, view.Copies(b)))
		if !ok {
			ls.laneOf[i] = nil
			continue
		}
		l := byNode[node]
		if l == nil {
			l = &lane{node: node, patience: patience, replies: make(chan pooledReply)}
			byNode[node], ls.all = l, append(ls.all, l)
		}
		if ls.entries[i].Member != "" || b.Cached() {
			l.patience = longPatience
		}
		ls.laneOf[i], l.entries = l, append(l.entries, int32(i))
	}
	var ctx context.Context
	ctx, ls.cancel = context.WithCancel(ls.ctx)
	bytes := ls.replyBytes()
	for _, l := range ls.all {
		ls.running.Go(func() { ls.fetch(ctx, l, bytes) })
	}
}

// replyBytes returns the most content of a reply under the current plan.
func (ls *lanes) replyBytes() int {
	return min(max(readAheadBytes/2/max(len(ls.all), 1), replyBytesMin), replyBytesMax)
}

// choose prefers this node, then the home, then any other replica.
func (ls *lanes) choose(m *cmap.Map, slot ais.Slot, replicas []ais.NodeID) (ais.NodeID, bool) {
	usable := func(id ais.NodeID) bool { return !slices.Contains(ls.failed, id) }
	if self := ls.service.state.Self(); !ls.homesOnly && slices.Contains(replicas, self) && usable(self) {
		return self, true
	}
	if home, ok := m.Home(slot); ok && usable(home) {
		return home, true
	}
	if i := slices.IndexFunc(replicas, usable); i >= 0 {
		return replicas[i], true
	}
	return 0, false
}

// fetch runs a lane.
func (ls *lanes) fetch(ctx context.Context, l *lane, bytes int) {
	c := calls{lanes: ls, node: l.node, rest: l.entries, count: callEntriesMax, request: request{Bytes: bytes}}
	defer c.close(ctx)
	defer close(l.replies)
	for len(c.rest) > 0 {
		r, ok := c.next(ctx)
		if !ok {
			return
		}
		select {
		case l.replies <- r:
		case <-ctx.Done():
			r.release()
			return
		}
	}
}

// answers reports whether a reply is well-formed.
func (r *reply) answers(q request) bool {
	left := int64(len(r.Data))
	for _, it := range r.Items {
		if it.Size < 0 || it.Size > left || it.Size > 0 && it.Status != statusRead {
			return false
		}
		left -= it.Size
	}
	return left == 0 && len(r.Items) > 0 && len(r.Items) <= len(q.Entries)
}

// take returns what a node says about entry i, or nil if no node can be asked. It must be called for each entry in
// order. The results are valid until the next call.
func (ls *lanes) take(i int) (*item, []byte) {
	for ls.ctx.Err() == nil {
		l := ls.laneOf[i]
		if l != nil && len(l.current.Items) == 0 && !ls.await(l) {
			ls.plan(i)
			continue
		}
		var it *item
		if l != nil {
			r := &l.current
			it = &r.Items[0]
			data := r.Data[:it.Size]
			if r.Items, r.Data = r.Items[1:], r.Data[it.Size:]; it.Status != statusAway {
				return it, data
			}
		}
		switch {
		case ls.mapChanged():
		case len(ls.failed) > 0 && time.Since(ls.made) > retryAfter:
			ls.failed = nil
		case it != nil && !ls.homesOnly:
			ls.homesOnly = true
		default:
			return nil, nil
		}
		ls.plan(i)
	}
	return nil, nil
}

func (ls *lanes) mapChanged() bool { return ls.service.state.Map().Version() != ls.version }

// await takes the next reply of a lane. It reports false if the node has failed or the map has changed.
func (ls *lanes) await(l *lane) bool {
	l.current.release()
	var silence <-chan time.Time
	if l.node != ls.service.state.Self() { // a single read would wait for the same disk
		timer := time.NewTimer(l.patience)
		defer timer.Stop()
		silence = timer.C
	}
	for {
		changed := ls.service.state.Changed()
		if ls.mapChanged() {
			return false
		}
		ok := false
		select {
		case <-changed:
			continue
		case l.current, ok = <-l.replies:
		case <-silence:
		}
		if !ok {
			ls.failed = append(ls.failed, l.node)
		}
		return ok
	}
}

// stop ends the current plan.
func (ls *lanes) stop() {
	if ls.cancel != nil {
		ls.cancel()
	}
	ls.running.Wait()
	for _, l := range ls.all {
		l.current.release()
	}
	ls.all = nil
}
