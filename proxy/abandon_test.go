package proxy

import (
	"context"
	"io"
	"net/http"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/valyala/fasthttp"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/flow"
)

// watchedCall forwards a request to node 2, which the map replaces at failover and which answers it after a minute. That
// node answers probes except while silent says otherwise. All times are virtual, and count from the call of run.
type watchedCall struct {
	sent       []time.Duration // the last of these requests is measured
	repeatable bool
	failover   time.Duration
	silent     func(time.Duration) bool
}

// run returns when the request has ended.
func (c watchedCall) run(t *testing.T) (ended time.Duration) {
	synctest.Test(t, func(t *testing.T) {
		began := time.Now()
		b := newBoard()
		b.set("", Home{Node: 2})
		time.AfterFunc(c.failover, func() { b.set("", Home{Node: 3}) })
		g := &Gateway{config: Config{Places: b, Limits: DefaultLimits()}}
		g.config.Do = func(ctx context.Context, _ Home, req *fasthttp.Request, _ *fasthttp.Response) error {
			if req.Header.IsPost() {
				return flow.Sleep(ctx, time.Minute-time.Since(began))
			}
			if c.silent(time.Since(began)) {
				<-ctx.Done()
			}
			return ctx.Err()
		}
		var requests sync.WaitGroup
		for i, sent := range c.sent {
			requests.Go(func() {
				_ = flow.Sleep(t.Context(), sent)
				p := &passage{g: g}
				a := p.attempt(t.Context())
				defer a.end()
				var req fasthttp.Request
				req.Header.SetMethod(http.MethodPost)
				_ = p.doWatched(a, Home{Node: 2}, c.repeatable, &req, &fasthttp.Response{})
				if i == len(c.sent)-1 {
					ended = time.Since(began)
				}
			})
		}
		requests.Wait()
	})
	return ended
}

func TestAReplacedHomeIsAbandonedOnlyIfItIsSilent(t *testing.T) {
	const s = time.Second
	frozen := func(time.Duration) bool { return true }
	live := func(time.Duration) bool { return false }
	overloaded := func(now time.Duration) bool { return now%(12*s) >= 5*s }
	for name, c := range map[string]struct {
		watchedCall
		least, most time.Duration
	}{
		"a write to a frozen node":          {watchedCall{[]time.Duration{0}, false, 6 * s, frozen}, 6 * s, 7 * s},
		"a late write, after another":       {watchedCall{[]time.Duration{0, 5900 * time.Millisecond}, false, 6 * s, frozen}, 6 * s, 7 * s},
		"a late write, the first":           {watchedCall{[]time.Duration{5 * s}, false, 6 * s, frozen}, 17 * s, 18 * s},
		"a late read":                       {watchedCall{[]time.Duration{5900 * time.Millisecond}, true, 6 * s, frozen}, 6 * s, 7 * s},
		"a silent node that stays the home": {watchedCall{[]time.Duration{0}, true, time.Hour, frozen}, time.Minute, time.Minute},
		"a stopping node":                   {watchedCall{[]time.Duration{0}, false, 6 * s, live}, time.Minute, time.Minute},
		"a stopping node under load":        {watchedCall{[]time.Duration{0}, false, 6 * s, overloaded}, time.Minute, time.Minute},
	} {
		if got := c.run(t); got < c.least || got > c.most {
			t.Errorf("%s: the request has ended after %v, want %v to %v", name, got, c.least, c.most)
		}
	}
}

func TestAWriteIsNotSentToAHomeThatLeavesProbesUnanswered(t *testing.T) {
	t.Parallel()
	b := newBoard()
	b.set("", Home{Node: 2})
	gateway := start(t, 1, b, func(c *Config) {
		c.Limits.Doubt, c.DoShort = time.Millisecond, nil
		c.Do = func(ctx context.Context, to Home, req *fasthttp.Request, resp *fasthttp.Response) error {
			if to.Node == 2 {
				b.set("", Home{Node: 3})
				<-ctx.Done()
				return ais.Errorf(ais.Canceled, "%w", ctx.Err())
			}
			if req.Header.IsGet() { // a probe, if the upload takes a while
				return nil
			}
			_, err := io.Copy(io.Discard, req.BodyStream())
			resp.SetBodyStream(strings.NewReader("done"), 4)
			return err
		}
	})
	gateway.gateway.silences.beginProbe(2, 0) // for another request
	if got := gateway.do("PUT", "/bbb/n", strings.Repeat("x", 256<<10)); got.status != http.StatusOK {
		t.Errorf("got %d, %v; want the answer of the new home", got.status, got.err)
	}
}

func TestAReadLeavesAFrozenHomeThatNoReplicaStandsInFor(t *testing.T) {
	t.Parallel()
	b := newBoard()
	b.set("", Home{Node: 2})
	b.setCopies("", Home{Node: 3})
	gateway := start(t, 1, b, func(c *Config) {
		c.Limits.Doubt, c.Limits.Patience, c.Limits.Answer, c.DoShort = time.Millisecond, time.Millisecond, time.Hour, nil
		c.Do = func(ctx context.Context, to Home, _ *fasthttp.Request, resp *fasthttp.Response) error {
			switch to.Node {
			case 2:
				<-ctx.Done()
				return ctx.Err()
			case 3:
				b.set("", Home{Node: 4})
				resp.Header.Set(headerNotServed, "only the home knows")
			}
			resp.SetBodyStream(strings.NewReader("done"), 4)
			return nil
		}
	})
	if got := gateway.do("GET", "/bbb/n", ""); got.status != http.StatusOK {
		t.Errorf("got %d, %v; want the answer of the new home", got.status, got.err)
	}
}

func TestADownloadLeavesAFrozenNodeAtItsFailover(t *testing.T) {
	const failover = 6 * time.Second
	for frozen, want := range map[bool]time.Duration{true: failover, false: stallMax} {
		synctest.Test(t, func(t *testing.T) {
			b := newBoard()
			b.set("", Home{Node: 2})
			time.AfterFunc(failover, func() { b.set("", Home{Node: 3}) })
			g := &Gateway{config: Config{Places: b, Limits: DefaultLimits()}}
			g.config.Do = func(ctx context.Context, _ Home, _ *fasthttp.Request, _ *fasthttp.Response) error {
				if frozen {
					<-ctx.Done()
				}
				return ctx.Err()
			}
			body, sender := io.Pipe()
			source := &reply{from: Home{Node: 2}, resp: &fasthttp.Response{}, left: -1, cancel: func() { _ = sender.Close() }}
			source.resp.SetBodyStream(body, -1)
			d := &download{ctx: t.Context(), p: passage{g: g}, source: source}
			began := time.Now()
			_, err := d.Read(make([]byte, 1))
			if got := time.Since(began); got < want || got > want+time.Second {
				t.Errorf("frozen %t: got %v after %v, want the end after %v", frozen, err, got, want)
			}
		})
	}
}
