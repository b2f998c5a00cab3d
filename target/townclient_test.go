package target

import (
	"bytes"
	"context"
	"crypto/md5"
	"fmt"
	"math/rand/v2"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/internal/listmerge"
	"github.com/ais/ais/target/replica"
)

// client does one thing after the other through a gateway with an old idea of the map.
type client struct {
	w   *town
	id  int
	rng *rand.Rand
	lag int // states by which its gateway is late at most

}

func (w *town) client(id int, seed uint64) *client {
	return &client{w: w, id: id, rng: rand.New(rand.NewPCG(seed, 100+uint64(id))), lag: 3}
}

// content is the bytes of a value.
func content(value string, size int) []byte {
	b := []byte(value + "|")
	for len(b) < size {
		sum := md5.Sum(b[max(0, len(b)-64):])
		b = append(b, sum[:]...)
	}
	return b[:max(size, len(value)+1)]
}

// valueOf is the value of bytes; an error if they are not as they were written.
func valueOf(b []byte) (string, error) {
	value, _, ok := bytes.Cut(b, []byte("|"))
	if !ok || !bytes.Equal(content(string(value), len(b)), b) {
		return "", fmt.Errorf("%d bytes that nobody wrote: %.40q", len(b), b)
	}
	return string(value), nil
}

// view is the map that a gateway goes by.
func (c *client) view() *cmap.Map {
	c.w.mu.Lock()
	defer c.w.mu.Unlock()
	return c.w.states[max(0, len(c.w.states)-1-c.rng.IntN(c.lag+1))]
}

// at has a target do something, as a gateway that waits for the answer as long as ctx lets it. sent is false if
// it surely never began.
func (w *town) at(ctx context.Context, id ais.NodeID, do func(context.Context, *Target) error) (sent bool, err error) {
	gone := ais.Errorf(ais.Unavailable, "node %s does not answer", id)
	if !w.awake(ctx, id) {
		return false, gone
	}
	w.mu.Lock()
	c := w.nodes[id]
	if c == nil || c.dead || c.paused {
		w.mu.Unlock()
		return false, gone
	}
	target, died := c.target, c.died
	w.mu.Unlock()
	if err := c.leased(died); err != nil {
		return false, err
	}
	done := make(chan error, 1)
	w.all.Go(func() { // it may go on for a while after its client has gone
		err := do(context.WithoutCancel(ctx), target)
		if e := c.leased(died); e != nil {
			err = e
		}
		done <- err
	})
	select {
	case err = <-done:
	case <-died:
		return true, gone
	case <-ctx.Done():
		return true, gone
	}
	if !w.awake(ctx, id) {
		return true, gone
	}
	return true, err
}

// awake waits until a process is not stopped.
func (w *town) awake(ctx context.Context, id ais.NodeID) bool {
	for {
		w.mu.Lock()
		c := w.nodes[id]
		paused := c != nil && !c.dead && c.paused
		w.mu.Unlock()
		if !paused {
			return true
		}
		timer := time.NewTimer(townTick)
		select {
		case <-timer.C:
		case <-ctx.Done():
			timer.Stop()
			return false
		}
	}
}

// gatewayHolds is how long a gateway holds a request.
const gatewayHolds = 10 * time.Second

// write sends what changes a name to its home, once that would take it. Nothing that may have begun is sent
// again. unsent: nobody was told.
func (c *client) write(b *ais.Bucket, name string, do func(context.Context, *Target) error) (sent bool, err error) {
	ctx, cancel := context.WithTimeout(c.w.ctx, gatewayHolds)
	defer cancel()
	for ctx.Err() == nil {
		m := c.view()
		home, ok := m.Home(cmap.SlotOf(townSeed, b.ID, name))
		if ok {
			ready := false
			short, done := context.WithTimeout(ctx, time.Second)
			_, err = c.w.at(short, home, func(_ context.Context, t *Target) error {
				err := t.Ready(b, name, true)
				ready = err == nil
				return err
			})
			done()
			if err == nil && ready {
				sent, err = c.w.at(ctx, home, do)
				if sent && !ais.IsKind(err, ais.StaleMap) {
					return true, err
				}
			}
		}
		c.pause(ctx)
	}
	return false, ais.Errorf(ais.Unavailable, "held for too long: %w", err)
}

func (c *client) pause(ctx context.Context) {
	timer := time.NewTimer(time.Duration(10+c.rng.IntN(60)) * time.Millisecond)
	defer timer.Stop()
	select {
	case <-timer.C:
	case <-ctx.Done():
	}
}

// read asks the home, and where that does not answer another copy.
func (c *client) read(b *ais.Bucket, name string) (value string, err error) {
	ctx, cancel := context.WithTimeout(c.w.ctx, gatewayHolds)
	defer cancel()
	for ctx.Err() == nil {
		group := c.view().Group(cmap.SlotOf(townSeed, b.ID, name), max(c.w.copies(b.ID), c.w.agreedCopies(b.ID)))
		if len(group) > 1 && c.rng.IntN(3) == 0 {
			group[0], group[1] = group[1], group[0]
		}
		for _, id := range group {
			short, done := context.WithTimeout(ctx, time.Second)
			value, err = c.w.readAt(short, id, b, name)
			done()
			c.w.note("client %d: read %s/%s at node %d: %q %v", c.id, b.Name, name, id, value, err)
			if err == nil {
				return value, nil
			}
			if !ais.IsKind(err, ais.Unavailable) && !ais.IsKind(err, ais.StaleMap) {
				return "", err
			}
		}
		c.pause(ctx)
	}
	return "", err
}

// readAt reads at one target; "" is the answer that there is nothing.
func (w *town) readAt(ctx context.Context, id ais.NodeID, b *ais.Bucket, name string) (string, error) {
	value, errRead := "", error(nil)
	sent, err := w.at(ctx, id, func(ctx context.Context, t *Target) error {
		r, err := t.Open(ctx, b, name, nil)
		if err != nil {
			return err
		}
		defer func() { _ = r.Close() }()
		var out bytes.Buffer
		if err := r.WriteRange(ctx, &out, 0, r.Object().Size); err != nil {
			return err
		}
		v, err := valueOf(out.Bytes())
		if err != nil {
			return ais.Errorf(ais.Corrupt, "node %s, %q: %w", id, name, err)
		}
		value = v
		return nil
	})
	if !sent {
		return "", err
	}
	if ais.IsKind(err, ais.NotFound) {
		return "", nil
	}
	if err != nil {
		return "", err
	}
	return value, errRead
}

// page is one page of all targets under one map.
func (c *client) page(b *ais.Bucket, after string, limit int) (*ais.ListPage, error) {
	ctx, cancel := context.WithTimeout(c.w.ctx, gatewayHolds)
	defer cancel()
	var err error
	for ctx.Err() == nil {
		m := c.view()
		var pages []*ais.ListPage
		err = nil
		for _, n := range m.Targets() {
			if n.State != cmap.Alive {
				continue
			}
			var p *ais.ListPage
			short, done := context.WithTimeout(ctx, 3*time.Second)
			_, e := c.w.at(short, n.ID, func(ctx context.Context, t *Target) (err error) {
				// A page without names is no end: it is asked for what comes behind it.
				for q := (ais.ListRequest{Bucket: b, After: after, Limit: limit}); ; q.After = p.Next {
					p, err = t.List(ctx, 0, &replica.ListHomed{Map: m.Version(), Request: q})
					if err == nil {
						_, _ = usageOf(ctx, t, b, UsageHomed, nil) // starts running sums, which the audit checks
					}
					if err != nil || len(p.Entries) > 0 || !p.Truncated {
						return err
					}
					if p.Next <= q.After {
						return ais.Errorf(ais.Internal, "an empty page after %q goes on after %q", q.After, p.Next)
					}
				}
			})
			done()
			if e != nil {
				err = e
				break
			}
			pages = append(pages, p)
		}
		if err == nil && len(pages) > 0 {
			return listmerge.Pages(pages, limit), nil
		}
		if err != nil && !ais.IsKind(err, ais.Unavailable) && !ais.IsKind(err, ais.StaleMap) {
			c.w.t.Errorf("list of %s: %v (%v)", b.Name, err, ais.KindOf(err))
		}
		c.pause(ctx)
	}
	return nil, ais.Errorf(ais.Unavailable, "no list: %w", err)
}
