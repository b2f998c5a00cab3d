package target

import (
	"context"
	"slices"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/internal/flow"
	"github.com/ais/ais/target/replica"
)

// fetch asks a source for records. The map does not show a node as down that is being decommissioned, so it has a limit too.
func (l *looking) fetch(ctx context.Context, from ais.NodeID, q *replica.Fetch) (reply *replica.Fetched, err error) {
	ctx, cancel := context.WithTimeout(ctx, bringPatience)
	defer cancel()
	err = l.whileSourcesAreUp(ctx, func(ctx context.Context) (err error) {
		reply, err = l.t.opt.Peers.Fetch(ctx, from, q)
		return err
	})
	return reply, err
}

// whileSourcesAreUp runs fetch, and interrupts it if a node that has answered the look goes down. A node whose disks hang
// takes calls and never answers them, and the look has the latch of its key.
func (l *looking) whileSourcesAreUp(ctx context.Context, fetch func(context.Context) error) error {
	ctx, cancel := context.WithCancel(ctx)
	watched := make(chan bool, 1)
	go func() {
		defer cancel()
		watched <- l.awaitSourceDown(ctx)
	}()
	err := fetch(ctx)
	cancel()
	if wentDown := <-watched; wentDown && err != nil {
		return ais.Errorf(ais.Unavailable, "a replica of slot %d went down during the request", l.o.s.ID())
	}
	return err
}

// awaitSourceDown reports false if ctx ends first.
func (l *looking) awaitSourceDown(ctx context.Context) bool {
	for {
		changed := l.t.news.next()
		m := l.t.Map()
		wentDown := func(a lookAnswer) bool { return isDown(m, a.from) && !isDown(l.st.Map, a.from) }
		if slices.ContainsFunc(l.answers, wentDown) {
			return true
		}
		if !flow.Wait(ctx, changed) {
			return false
		}
	}
}

func isDown(m *cmap.Map, id ais.NodeID) bool {
	n, ok := m.Node(id)
	return ok && n.State == cmap.Down
}
