package proxy

import (
	"context"
	"slices"
	"sync"
	"time"

	"github.com/valyala/fasthttp"

	"github.com/ais/ais/internal/flow"
)

// These multiply Limits.Doubt.
const (
	// frozenAfter is how long a node must have been silent when the map replaces it. One that is stopping has just asked
	// for that map.
	frozenAfter = 2
	// stoppingPatience is how long any other former home may be silent. It may be overloaded.
	stoppingPatience = 12
)

// doWatched is do, but gives up on a node that the map has replaced and that is silent. A frozen machine keeps
// its connections open, and a client that is kept alive has no timeout of its own. The map alone does not tell:
// a node that is stopping finishes its uploads and copies after it was marked down.
//
// A request is repeatable if giving it up costs the client nothing.
func (p *passage) doWatched(a *attempt, to Home, repeatable bool, req *fasthttp.Request, resp *fasthttp.Response) error {
	w := p.startWatch(a.ctx, func(ctx context.Context) {
		if p.awaitFreeze(ctx, to, repeatable) {
			a.cancel()
		}
	})
	defer w.stop()
	err := p.do(a.ctx, to, req, resp)
	if err == nil {
		p.g.silences.answered(to.Node)
	}
	return err
}

// watch runs a function beside a wait for another node, unless that wait is short.
type watch struct {
	timer  *time.Timer
	delay  time.Duration
	cancel context.CancelFunc
	ended  chan struct{}
}

func (p *passage) startWatch(ctx context.Context, run func(context.Context)) *watch {
	ctx, cancel := context.WithCancel(context.WithoutCancel(ctx))
	w := &watch{delay: p.g.config.Limits.Doubt / 4, cancel: cancel, ended: make(chan struct{})}
	w.timer = time.AfterFunc(w.delay, func() {
		defer close(w.ended)
		run(ctx)
	})
	return w
}

// stop ends the function and waits for it. If it has not begun, the watch can be restarted.
func (w *watch) stop() (unused bool) {
	if w.timer.Stop() {
		return true
	}
	w.cancel()
	<-w.ended
	return false
}

func (w *watch) restart() { w.timer.Reset(w.delay) }

// awaitFreeze reports true once a node is to be given up, and false when ctx ends.
func (p *passage) awaitFreeze(ctx context.Context, node Home, repeatable bool) bool {
	var probing sync.WaitGroup
	defer probing.Wait()
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	doubt := p.g.config.Limits.Doubt
	wasReplaced := false
	for {
		if p.g.silences.beginProbe(node.Node, doubt/2) {
			probing.Go(func() { p.g.probe(ctx, node) })
		}
		if flow.Sleep(ctx, doubt/4) != nil {
			return false
		}
		patience := frozenAfter * doubt
		switch {
		case repeatable:
			patience = doubt / 4
		case wasReplaced:
			patience = stoppingPatience * doubt
		}
		wasReplaced = p.replaced(node)
		if wasReplaced && p.g.silences.of(node.Node) >= patience {
			return true
		}
	}
}

// replaced reports whether the map no longer has a node as a live replica of the key.
func (p *passage) replaced(node Home) bool {
	serves := func(h Home) bool { return h.Node == node.Node && !h.Doubtful }
	home, ok := decide(p.g.config.Places, &p.subject)
	if ok && serves(home) {
		return false
	}
	return !slices.ContainsFunc(p.g.config.Places.Copies(p.subject.bucket, p.subject.name), serves)
}
