package proxy

import (
	"context"
	"net/http"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/valyala/fasthttp"

	"github.com/ais/ais"
)

func TestAReplacedHomeIsAbandonedOnlyIfItIsSilent(t *testing.T) {
	t.Parallel()
	for frozen, want := range map[bool]int{true: http.StatusServiceUnavailable, false: http.StatusOK} {
		b := newBoard()
		b.set("", Home{Node: 2})
		probes := make(chan struct{})
		var sent atomic.Int32
		gateway := start(t, 1, b, func(c *Config) {
			c.Limits.Doubt, c.DoShort = time.Millisecond, nil
			c.Do = func(ctx context.Context, _ Home, req *fasthttp.Request, resp *fasthttp.Response) error {
				if len(req.Header.Peek(headerPassed)) == 0 {
					if frozen || sent.Add(1)%probesMissedMax != 0 { // the live node is overloaded
						<-ctx.Done()
						return ctx.Err()
					}
					select {
					case probes <- struct{}{}:
					default:
					}
					return nil
				}
				b.set("", Home{Node: 3})
				for range 3 { // a stopping node finishes after some probes
					select {
					case <-probes:
					case <-ctx.Done():
						return ais.Errorf(ais.Canceled, "%w", ctx.Err())
					}
				}
				resp.SetBodyStream(strings.NewReader("done"), 4)
				return nil
			}
		})
		if got := gateway.do("POST", "/bbb/n?uploads", ""); got.status != want {
			t.Errorf("frozen %t: got %d, %v; want %d", frozen, got.status, got.err, want)
		}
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
