package node

import (
	"context"
	"encoding/json"
	"sync"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/api"
	"github.com/ais/ais/consensus"
	"github.com/ais/ais/transport"
	"github.com/ais/ais/xact"
)

// routeBeat is the call by which a runner tells the primary how it fares: an xact.Beat as JSON.
const routeBeat = "/primary/beat"

// scheduleTick is how often jobs are looked at if nothing happens: silence is what it looks for.
const scheduleTick = 500 * time.Millisecond

// foreman is the scheduler of jobs, on the node that is primary.
type foreman struct {
	mu   sync.Mutex
	s    *xact.Scheduler // nil on any other node
	wake chan struct{}
}

// scheduleJobs has the register say what the scheduler wants, for the term of this primary.
func (n *node) scheduleJobs(ctx context.Context) {
	f := &n.foreman
	wake := make(chan struct{}, 1)
	f.mu.Lock()
	f.s, f.wake = xact.NewScheduler(consensus.BootClock(), api.NewXactionID), wake
	f.mu.Unlock()
	defer func() {
		f.mu.Lock()
		defer f.mu.Unlock()
		f.s = nil
	}()
	tick := time.NewTicker(scheduleTick)
	defer tick.Stop()
	for ctx.Err() == nil {
		changed, view := n.replica.Changed(), n.replica.View()
		f.mu.Lock()
		f.s.Found(append(expirations(view, time.Now()), conversions(view, time.Now())...))
		c := f.s.Next(consensus.BootClock(), time.Now().UnixMilli(), view)
		f.mu.Unlock()
		if c != nil {
			// A refusal says that the register has moved on meanwhile, or is full.
			if _, _, err := n.replica.Propose(ctx, c); err != nil && ctx.Err() == nil {
				n.log.Debug("a decision about a job was not taken", "err", err)
				_ = wait(ctx, registerAgain) // an error is the end of ctx
			}
			continue
		}
		select {
		case <-changed:
		case <-wake:
		case <-tick.C:
		case <-ctx.Done():
		}
	}
}

// beat takes what a runner says, if this node is primary.
func (n *node) beat(b *xact.Beat) error {
	f := &n.foreman
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.s == nil {
		return ais.Errorf(ais.StaleMap, "node %s is not the primary", n.record.Node)
	}
	f.s.Beat(consensus.BootClock(), b)
	select {
	case f.wake <- struct{}{}:
	default:
	}
	return nil
}

func (n *node) serveBeat(_ context.Context, from transport.Peer, request []byte) ([]byte, error) {
	b := &xact.Beat{}
	if err := json.Unmarshal(request, b); err != nil || b.Node != from.Node {
		return nil, ais.Errorf(ais.Invalid, "node %s sends a beat that is none: %.100q", from.Node, request)
	}
	return nil, n.beat(b)
}

// tellPrimary brings a beat to the primary.
func (n *node) tellPrimary(ctx context.Context, b *xact.Beat) error {
	primary := n.replica.Status().Primary
	if primary == n.record.Node {
		return n.beat(b)
	}
	if primary == 0 {
		return ais.Errorf(ais.Unavailable, "no primary is known")
	}
	return n.question(ctx, primary, routeBeat, b, nil)
}

// reportJobs says what the scheduler has heard, for people.
func (n *node) reportJobs(r *api.PrimaryReport) {
	f := &n.foreman
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.s == nil {
		return
	}
	r.Candidates = f.s.Candidates(n.replica.View())
	now, wall := consensus.BootClock(), time.Now()
	for at, b := range f.s.Heard() {
		r.Runners = append(r.Runners, api.RunnerReport{Seen: wall.Add(-time.Duration(now - at)).UTC(), Beat: *b})
	}
}
