package chunk

import (
	"context"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/internal/rpc"
)

// A chunk that its in-sync home lacks can exist on an absent node only as an interrupted write. The owner of a device knows
// which of its own writes were interrupted, and asks the homes for those of earlier owners. The discard of any other absent
// chunk needs no tombstone.

var doubtsCall = rpc.Method[doubtsRequest, doubtsReply]{Path: "/block/doubts"}

// The pause before homes that have not answered are asked again doubles within these bounds.
const surveyFirst, surveyMax = 250 * time.Millisecond, 30 * time.Second

// class is the low bits of a chunk's index. Counting by class bounds the memory, and errs toward a needless tombstone.
type class = uint16

const classes = 1 << 16

// doubts counts the writes of a device that are running or have failed. The zero value is ready.
type doubts struct {
	mu     sync.Mutex
	counts map[class]int
}

// add counts a write when it begins, and with -1 when it has succeeded or was refused.
func (d *doubts) add(chunk uint32, n int) {
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.counts == nil {
		d.counts = map[class]int{}
	}
	if d.counts[class(chunk)] += n; d.counts[class(chunk)] == 0 {
		delete(d.counts, class(chunk))
	}
}

func (d *doubts) has(chunk uint32) bool {
	d.mu.Lock()
	defer d.mu.Unlock()
	return d.counts[class(chunk)] > 0
}

func (d *doubts) all() []class {
	d.mu.Lock()
	defer d.mu.Unlock()
	return slices.Collect(maps.Keys(d.counts))
}

// within returns the chunks of a range that are in doubt, in no order.
func (d *doubts) within(first, last uint32) (chunks []uint32) {
	for _, c := range d.all() {
		for chunk := int64(first) + int64(c-class(first)); chunk <= int64(last); chunk += classes {
			chunks = append(chunks, uint32(chunk))
		}
	}
	return chunks
}

// doubtsOf returns what this incarnation of a home knows about a device.
func (h *Home) doubtsOf(device uint64) *doubts {
	d, known := h.doubts.Load(device)
	if !known {
		d, _ = h.doubts.LoadOrStore(device, new(doubts))
	}
	return d.(*doubts)
}

// awaitReconciled returns when the interrupted writes of this node's earlier incarnations are on all replicas or on none:
// it has taken over all its slots under a settled map.
func (h *Home) awaitReconciled(ctx context.Context) {
	for ctx.Err() == nil {
		changed, m := h.state.Changed(), h.state.Map()
		var again <-chan time.Time
		if n, ok := m.Node(h.state.Self()); ok && n.IsTarget() && m.Settled() == m.Version() {
			if h.tookOver(m.Version()) {
				h.reconciled.Store(true)
				return
			}
			again = time.After(surveyFirst)
		}
		select {
		case <-changed:
		case <-again:
		case <-ctx.Done():
		}
	}
}

// serveDoubts answers once no request with an older token can be admitted. One that was admitted is counted already.
func (h *Home) serveDoubts(ctx context.Context, _ ais.NodeID, q doubtsRequest) (doubtsReply, error) {
	if _, err := h.bucket(ctx, &request{Device: q.Device, Index: q.Token}); err != nil {
		return doubtsReply{}, err
	}
	if !h.reconciled.Load() {
		return doubtsReply{}, ais.Errorf(ais.Unavailable, "no map has settled since node %s started", h.state.Self())
	}
	h.doubts.Range(func(device, _ any) bool {
		if _, ok := h.state.BucketByID(ais.BucketID(device.(uint64))); !ok {
			h.doubts.Delete(device)
		}
		return true
	})
	return doubtsReply{Classes: h.doubtsOf(q.Device).all()}, nil
}

// history is what an owner knows about interrupted writes.
type history struct {
	doubts doubts
	heard  sync.Map // ais.NodeID: the targets whose part in earlier ownerships is in doubts
}

func (h *history) hasHeard(id ais.NodeID) bool {
	_, ok := h.heard.Load(id)
	return ok
}

// heardAll reports whether every target of a map has been surveyed.
func (h *history) heardAll(m *cmap.Map) bool {
	return !slices.ContainsFunc(m.Targets(), func(n *cmap.Node) bool { return !h.hasHeard(n.ID) })
}

// Survey asks each target for the interrupted writes of earlier owners, until ctx ends. before is a map version that is
// older than the device, or 0.
func (k *Disk) Survey(ctx context.Context, before ais.MapVersion) {
	state := k.client.State
	for pause := surveyFirst; ctx.Err() == nil; pause = min(2*pause, surveyMax) {
		d, err := k.by.current(ctx)
		if err != nil {
			return
		}
		m := state.Map()
		k.surveyOnce(ctx, d, m, before)
		wait, cancel := context.WithTimeout(ctx, pause)
		_ = state.Await(wait, func(v *control.View) bool { return v.Map().Version() != m.Version() }) // or the pause is over
		cancel()
	}
}

func (k *Disk) surveyOnce(ctx context.Context, d *control.Device, m *cmap.Map, before ais.MapVersion) {
	for _, n := range m.Targets() {
		if !k.history.hasHeard(n.ID) && (n.State != cmap.Alive && n.Since <= before || k.ask(ctx, d, n.ID)) {
			k.history.heard.Store(n.ID, true)
		}
	}
}

// ask reports whether a target has answered.
func (k *Disk) ask(ctx context.Context, d *control.Device, id ais.NodeID) bool {
	ctx, cancel := context.WithTimeout(ctx, pingMax)
	defer cancel()
	var answer doubtsReply
	var err error
	if q := (doubtsRequest{Device: uint64(d.ID), Token: uint64(d.Token)}); id == k.client.State.Self() {
		answer, err = k.client.Home.serveDoubts(ctx, id, q)
	} else {
		answer, err = doubtsCall.Call(ctx, k.client.Network, id, q)
	}
	for _, c := range answer.Classes {
		k.history.doubts.add(uint32(c), 1)
	}
	return err == nil
}

// certain returns a test of whether no node can hold an interrupted write of a chunk.
func (h *history) certain(m *cmap.Map, slotOf func(chunk uint32) ais.Slot) func(chunk uint32) bool {
	// A trimmed placement history does not tell which nodes were homes.
	unknown := m.Everyone() != nil || m.Cut() != m.Settled() && !h.heardAll(m)
	return func(chunk uint32) bool {
		silentHome := func(g cmap.Group) bool { return len(g.Nodes) > 0 && !h.hasHeard(g.Nodes[0]) }
		return !unknown && !slices.ContainsFunc(m.Groups(slotOf(chunk), 1), silentHome) && !h.doubts.has(chunk)
	}
}
