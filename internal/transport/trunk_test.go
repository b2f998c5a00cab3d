package transport_test

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"strconv"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/valyala/fasthttp"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/transport"
	"github.com/ais/ais/internal/transport/transporttest"
)

// trunkRig is a client whose trunk to a server is open. It needs a synctest bubble.
type trunkRig struct {
	t          *testing.T
	memory     *transporttest.Memory
	client     *transport.Endpoint
	to         transport.Address
	from       string
	stopServer func()
	served     atomic.Int64
	release    chan struct{} // ends the requests for /wait
	removed    atomic.Bool   // the server does not admit the client
}

func newTrunkRig(t *testing.T, rule transport.Rule) *trunkRig {
	r := &trunkRig{t: t, memory: transporttest.NewMemory(), release: make(chan struct{})}
	mux := echoMux()
	mux.Handle("/workers", transport.Rule{Roles: ais.RoleWorker}, func(context.Context, transport.Peer, []byte) ([]byte, error) { return nil, nil })
	mux.HandleHTTP("/", rule, func(ctx *fasthttp.RequestCtx, _ transport.Peer) {
		r.served.Add(1)
		if string(ctx.Path()) == "/wait" {
			<-r.release
		}
		if size, err := strconv.Atoi(string(ctx.QueryArgs().Peek("size"))); err == nil {
			ctx.SetBodyStream(bytes.NewReader(make([]byte, size)), size)
		} else {
			ctx.SetBody(ctx.PostBody())
		}
	})
	o := options(mux)
	o.Admit = func(transport.Peer) error {
		if r.removed.Load() {
			return ais.Errorf(ais.Denied, "removed")
		}
		return nil
	}
	n := &memoryNetwork{memory: r.memory}
	_, r.to.Host, r.stopServer = n.start(t, peer(2, bothRoles), o)
	r.client, r.from, _ = n.start(t, peer(1, bothRoles), options(nil))
	if _, err := r.do(t.Context(), "GET", "/", nil); err != nil {
		t.Fatal(err)
	}
	synctest.Wait()
	r.served.Store(0)
	return r
}

func (r *trunkRig) do(ctx context.Context, method, uri string, body []byte) ([]byte, error) {
	var req fasthttp.Request
	req.Header.SetMethod(method)
	req.Header.SetRequestURI(uri)
	req.SetBody(body)
	resp := fasthttp.Response{StreamBody: true}
	if err := r.client.DoShort(ctx, r.to, &req, &resp); err != nil || resp.BodyStream() == nil {
		return nil, err
	}
	defer func() { _ = resp.CloseBodyStream() }()
	return io.ReadAll(resp.BodyStream())
}

// start sends a request that waits in its handler, and returns where its error will be.
func (r *trunkRig) start(ctx context.Context, method string) <-chan error {
	ended := make(chan error, 1)
	go func() {
		_, err := r.do(ctx, method, "/wait", nil)
		ended <- err
	}()
	synctest.Wait()
	return ended
}

func TestTrunkCarriesConcurrentRequestsOnOneConnection(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := newTrunkRig(t, transport.Rule{})
		dialed := r.client.Counts().Dialed
		var all sync.WaitGroup
		for i := range 100 {
			all.Go(func() {
				body := bytes.Repeat(fmt.Append(nil, i), i*300)
				if got, err := r.do(t.Context(), "PUT", "/wait", body); err != nil || !bytes.Equal(got, body) {
					t.Errorf("request %d: %d bytes, %v; want its own %d bytes", i, len(got), err, len(body))
				}
				if got, err := r.client.CallInto(t.Context(), r.to, "/echo", body, nil); err != nil || !bytes.HasSuffix(got, body) {
					t.Errorf("call %d: %d bytes, %v", i, len(got), err)
				}
			})
			synctest.Wait()
		}
		if n := r.served.Load(); n != 100 {
			t.Errorf("%d requests are being served, want all 100 at once", n)
		}
		if n := r.client.Counts().Dialed - dialed; n != 0 {
			t.Errorf("%d further connections, want none", n)
		}
		close(r.release)
		all.Wait()
	})
}

func TestTrunkLeavesLongRepliesToThePool(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := newTrunkRig(t, transport.Rule{})
		const long = transport.ShortBytesMax + 1
		for _, step := range []struct{ size, served int }{{transport.ShortBytesMax, 1}, {long, 2}, {1, 1}} {
			got, err := r.do(t.Context(), "GET", "/?size="+strconv.Itoa(step.size), nil)
			if served := r.served.Swap(0); err != nil || len(got) != step.size || served != int64(step.served) {
				t.Errorf("%+v: %d bytes, served %d times, %v", step, len(got), served, err)
			}
		}
		_, err := r.do(t.Context(), "PUT", "/?size=1000000", nil)
		if served := r.served.Load(); !ais.IsKind(err, ais.Unavailable) || served != 1 {
			t.Errorf("a write with a long reply: %v, served %d times; want Unavailable, once", err, served)
		}
	})
}

func TestTrunkAppliesRulesToEachRequest(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := newTrunkRig(t, transport.Rule{InFlight: 1})
		waiting := r.start(t.Context(), "GET")
		if _, err := r.do(t.Context(), "GET", "/", nil); !errors.Is(err, transport.ErrBusy) {
			t.Errorf("past the route's limit: %v, want ErrBusy", err)
		}
		close(r.release)
		if err := <-waiting; err != nil {
			t.Error(err)
		}
		_, err := r.client.CallInto(t.Context(), r.to, "/workers", nil, nil)
		wantKind(t, "a route of another role", err, ais.Denied)
		r.removed.Store(true)
		_, err = r.do(t.Context(), "GET", "/", nil)
		wantKind(t, "a removed node", err, ais.Denied)
	})
}

func TestTrunkNeverRepeatsARequestThatMayHaveBeenServed(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := newTrunkRig(t, transport.Rule{})
		waiting := r.start(t.Context(), "PUT")
		r.memory.SetFault(r.from, r.to.Host, transporttest.Fault{Cut: true})
		r.memory.SetFault(r.from, r.to.Host, transporttest.Fault{})
		synctest.Wait()
		close(r.release)
		wantKind(t, "a write on a broken trunk", <-waiting, ais.Unavailable)
		if n := r.served.Load(); n != 1 {
			t.Errorf("served %d times, want once", n)
		}
		if _, err := r.do(t.Context(), "PUT", "/", nil); err != nil {
			t.Errorf("the next request: %v", err)
		}
	})
}

func TestTrunkFinishesItsRequestsWhenTheServerStops(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := newTrunkRig(t, transport.Rule{})
		waiting := r.start(t.Context(), "PUT")
		go r.stopServer()
		synctest.Wait()
		if _, err := r.do(t.Context(), "PUT", "/", nil); err == nil || r.served.Load() != 1 {
			t.Errorf("a request during the drain: %v, %d served; want a refusal", err, r.served.Load())
		}
		close(r.release)
		if err := <-waiting; err != nil {
			t.Errorf("the request in flight: %v", err)
		}
		began := time.Now()
		if r.stopServer(); time.Since(began) > 0 {
			t.Errorf("the server waited %v for a finished trunk", time.Since(began))
		}
	})
}

func TestSilentTrunkIsAvoided(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := newTrunkRig(t, transport.Rule{})
		defer close(r.release)
		ctx, cancel := context.WithTimeout(t.Context(), 2*time.Second)
		defer cancel()
		wantKind(t, "a request past its deadline", <-r.start(ctx, "GET"), ais.Unavailable)
		dialed := r.client.Counts().Dialed
		for range 2 {
			if _, err := r.do(t.Context(), "GET", "/", nil); err != nil {
				t.Error(err)
			}
			synctest.Wait()
		}
		if n := r.client.Counts().Dialed - dialed; n != 1 {
			t.Errorf("%d new connections, want one new trunk", n)
		}
	})
}

// Large bodies take the gathered writes and the reads ahead of the TLS socket.
func TestShortAndLongCallsOverTLS(t *testing.T) {
	n := newTLSNetwork(t)
	_, host, _ := n.start(t, peer(2, bothRoles), options(echoMux()))
	client, _, _ := n.start(t, peer(1, bothRoles), options(nil))
	var all sync.WaitGroup
	for size := 1; size < 1<<20; size = size*3/2 + 1 {
		all.Go(func() {
			body := bytes.Repeat(fmt.Append(nil, size), size)[:size]
			for i := range 10 {
				room, fits := make([]byte, size+100), i%2 == 0
				if !fits {
					room = room[:size]
				}
				got, err := client.CallInto(t.Context(), transport.Address{Host: host}, "/echo", body, room)
				if err != nil || !bytes.HasSuffix(got, body) || (&got[0] == &room[0]) != fits {
					t.Errorf("%d bytes with room for %d: got %d, %v", size, len(room), len(got), err)
				}
			}
		})
	}
	all.Wait()
}

func TestScatteredReplyFillsItsRoomsExactly(t *testing.T) {
	n := newTLSNetwork(t)
	_, host, _ := n.start(t, peer(2, bothRoles), options(echoMux()))
	client, _, _ := n.start(t, peer(1, bothRoles), options(nil))
	to, body := transport.Address{Host: host}, bytes.Repeat([]byte("0123456"), 30_000)
	want, err := client.Call(t.Context(), to, "/echo", body)
	if err != nil {
		t.Fatal(err)
	}
	for _, extra := range []int{-1, 1, 0} {
		rooms := [][]byte{make([]byte, 5), make([]byte, 70_000), make([]byte, len(want)-70_005+extra)}
		err := client.CallScattered(t.Context(), to, "/echo", body, rooms)
		if (err == nil) != (extra == 0) || err == nil && !bytes.Equal(bytes.Join(rooms, nil), want) {
			t.Errorf("with %d bytes of room to spare: %v", extra, err)
		}
	}
}
