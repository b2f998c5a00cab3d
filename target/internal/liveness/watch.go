package liveness

import (
	"context"
	"sync"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
)

const (
	// Interval is how often a waiting write should call Waiting.
	Interval = 500 * time.Millisecond

	pingAfter   = Interval / 2     // without any answer
	reportAfter = time.Second      // likewise
	pingMax     = 2 * time.Second  // then the next may be sent
	queueMax    = 15 * time.Second // without an answer to any write; a node takes a hung disk out of service sooner
)

// Watch records when the replicas of one target have answered. It is safe for concurrent use.
type Watch struct {
	ping   func(context.Context, ais.NodeID) error
	report func(ais.NodeID)
	spinUp func() time.Duration
	pings  chan ais.NodeID // full: the next Waiting tries again

	mu    sync.Mutex
	peers map[ais.NodeID]peer // as many as there have been nodes beside this one
}

type peer struct {
	wrote   time.Time // its last answer to a write, of any slot
	heard   time.Time // its last answer to a write or a ping
	pinging bool
	doubted bool // a ping was sent after heard
}

// New returns a Watch. The answer to ping must not wait for a disk, and report must not block. spinUp returns how much
// longer a write may take because disks sleep.
func New(ping func(context.Context, ais.NodeID) error, report func(ais.NodeID), spinUp func() time.Duration) *Watch {
	return &Watch{ping: ping, report: report, spinUp: spinUp, pings: make(chan ais.NodeID, cmap.NodesMax), peers: map[ais.NodeID]peer{}}
}

// Answered notes that a node has answered a write. An error is an answer too.
func (w *Watch) Answered(id ais.NodeID) {
	now := time.Now()
	w.mu.Lock()
	defer w.mu.Unlock()
	w.peers[id] = peer{wrote: now, heard: now, pinging: w.peers[id].pinging}
}

// Waiting notes that a write has had no answer from a node since a time, and reports the node if it seems to have failed.
func (w *Watch) Waiting(id ais.NodeID, since time.Time) {
	if w.failed(id, time.Since(since)) {
		w.report(id)
	}
}

func (w *Watch) failed(id ais.NodeID, waited time.Duration) bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	p := w.peers[id]
	silent := min(waited, time.Since(p.heard))
	dead := p.doubted && silent >= reportAfter
	hung := min(waited, time.Since(p.wrote)) >= queueMax+w.spinUp()
	if silent >= pingAfter && !p.pinging {
		select {
		case w.pings <- id:
			p.pinging = true
			p.doubted = true
			w.peers[id] = p
		default:
		}
	}
	return dead || hung
}

// Run sends the pings until ctx ends.
func (w *Watch) Run(ctx context.Context) {
	var running sync.WaitGroup
	defer running.Wait()
	for {
		select {
		case id := <-w.pings:
			running.Go(func() { w.ask(ctx, id) })
		case <-ctx.Done():
			return
		}
	}
}

func (w *Watch) ask(ctx context.Context, id ais.NodeID) {
	ctx, cancel := context.WithTimeout(ctx, pingMax)
	defer cancel()
	err := w.ping(ctx, id)
	w.mu.Lock()
	defer w.mu.Unlock()
	p := w.peers[id]
	p.pinging = false
	if err == nil {
		p.heard = time.Now()
		p.doubted = false
	}
	w.peers[id] = p
}
