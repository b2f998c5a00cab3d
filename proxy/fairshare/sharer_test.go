package fairshare

import (
	"context"
	"crypto/rand"
	"net/http/httptest"
	"os"
	"runtime"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/valyala/fasthttp"

	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/internal/access"
	"github.com/ais/ais/internal/auth"
	"github.com/ais/ais/internal/httpserver"
	"github.com/ais/ais/internal/machine"
)

// everybody has a user for each access key.
type everybody struct{}

func (everybody) Secret(key string) (auth.Credential, bool) {
	return auth.Credential{AccessKey: key, Secret: "secret", Root: key == access.RootName, User: &access.User{Name: key}}, true
}

func newSharer(t testing.TB, name control.Name, value string) *Sharer {
	state := control.NewMemory(control.NewView())
	_, err := control.Begin(t.Context(), state, control.FirstStart{AccessKey: "ROOTKEY", Secret: "the-secret-of-root", NowUnix: 1, Random: rand.Reader})
	if err == nil {
		_, _, err = state.Propose(t.Context(), control.ConfigSet{Values: map[string]string{string(name): value}})
	}
	if err != nil {
		t.Fatal(err)
	}
	v, err := auth.NewVerifier(auth.Default(), everybody{})
	if err != nil {
		t.Fatal(err)
	}
	s := new(Sharer)
	s.Configure(state.View().Config(), v)
	return s
}

func request(t testing.TB, key, secret string) *fasthttp.RequestCtx {
	ctx, r := new(fasthttp.RequestCtx), httptest.NewRequest("GET", "http://h/b/k", nil)
	ctx.Init(new(fasthttp.Request), nil, nil)
	httpserver.SetBegan(ctx, time.Now())
	if err := auth.NewSigner(auth.Credential{AccessKey: key, Secret: secret}, "us-east-1").SignHTTP(r, auth.UnsignedPayload, time.Now()); err != nil {
		t.Fatal(err)
	}
	ctx.Request.SetRequestURI("/b/k")
	ctx.Request.Header.SetHost("h")
	for name := range r.Header {
		ctx.Request.Header.Set(name, r.Header.Get(name))
	}
	return ctx
}

func TestRequestLimits(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newSharer(t, control.LimitsUserRequests, "alice=10 bob=0 *=20")
		admitted := func(key, secret string) (n int) {
			for range 100 {
				if _, err := s.Enter(request(t, key, secret), false, 1); err == nil {
					n++
				}
			}
			return n
		}
		admitted("alice", "forged")
		for key, want := range map[string]int{"alice": 11, "bob": 100, "carol": 21, "dave": 21, "root": 100} {
			if got := admitted(key, "secret"); got != want {
				t.Errorf("%s: got %d, want %d", key, got, want)
			}
		}
		<-time.After(time.Second / 2)
		if got := admitted("alice", "secret"); got != 5 {
			t.Errorf("after half a second: got %d, want 5", got)
		}
	})
}

func TestRootsBatchesAreNotAdministration(t *testing.T) {
	v, err := auth.NewVerifier(auth.Default(), everybody{})
	if err != nil {
		t.Fatal(err)
	}
	var ctx fasthttp.RequestCtx
	ctx.Request.Header.Set("Authorization", "Bearer "+auth.NewToken(auth.Credential{AccessKey: access.RootName, Secret: "secret"}, time.Now().Add(time.Hour)))
	for path, want := range map[string]string{"/v1/cluster": "", "/v1/objects/b/k": access.RootName, "/v1/batch": access.RootName, "/v1/ml/moss/b": access.RootName} {
		if ctx.Request.SetRequestURI(path); identify(v, &ctx, true) != want {
			t.Errorf("%s: got %q, want %q", path, identify(v, &ctx, true), want)
		}
	}
}

func TestBandwidthLimits(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s, began := newSharer(t, control.LimitsUserBandwidth, "alice=1MiB"), time.Now()
		turn, err := s.Enter(request(t, "alice", "secret"), false, 1)
		if err != nil || !turn.Paced() {
			t.Fatal(turn, err)
		}
		var transfers sync.WaitGroup
		for range 161 {
			transfers.Go(func() { turn.Pace(t.Context(), 64<<10) })
		}
		synctest.Wait()
		if _, err := s.Enter(request(t, "alice", "secret"), false, 1); err == nil {
			t.Error("a request behind 10 MiB is admitted")
		}
		transfers.Wait()
		if _, err := s.Enter(request(t, "alice", "secret"), false, 1); err != nil || time.Since(began) != 9*time.Second {
			t.Errorf("got %v after %v", err, time.Since(began))
		}
	})
}

func TestOnlySeveralUsersAreQueued(t *testing.T) {
	for _, fair := range []string{"true", "false"} {
		s := newSharer(t, control.LimitsFairShare, fair)
		ctx, stop := context.WithCancel(t.Context())
		ended := make(chan error, 1)
		pipe := func() (_, _ machine.PipeEnd, _ error) { return os.Pipe() }
		go func() { ended <- s.Run(ctx, 1000, pipe) }()
		for s.alarm.Load() == nil && len(ended) == 0 {
			runtime.Gosched()
		}
		alice := request(t, "alice", "secret")
		if n := testing.AllocsPerRun(100, func() { _, _ = s.Enter(alice, false, 2000) }); n != 0 {
			t.Errorf("a single user's request makes %v allocations", n)
		}
		s.Forwarded(func(*fasthttp.RequestCtx) {})(request(t, "bob", "secret"))
		var clients sync.WaitGroup
		for range 200 {
			r := request(t, "alice", "secret")
			clients.Go(func() {
				if turn, err := s.Enter(r, false, 2000); err != nil || (turn != nil) != (fair == "true") {
					t.Errorf("fair_share=%s: got a turn: %t, %v", fair, turn != nil, err)
				} else if turn != nil {
					turn.End()
				}
			})
		}
		clients.Wait()
		stop()
		if err := <-ended; err != nil {
			t.Error(err)
		}
	}
}

func BenchmarkSingleUser(b *testing.B) {
	s, alice := newSharer(b, control.LimitsFairShare, "true"), request(b, "alice", "secret")
	b.ReportAllocs()
	for b.Loop() {
		_, _ = s.Enter(alice, false, 2000)
	}
}
