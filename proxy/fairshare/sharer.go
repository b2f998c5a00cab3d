package fairshare

import (
	"context"
	"errors"
	"io"
	"maps"
	"os"
	"runtime"
	"sync"
	"sync/atomic"
	"time"

	"github.com/valyala/fasthttp"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/internal/auth"
	"github.com/ais/ais/internal/flow"
	"github.com/ais/ais/internal/httpserver"
	"github.com/ais/ais/internal/machine"
)

const (
	// crowd is the number of connections up to which nothing is queued: so few delay nobody much.
	crowd = 32
	// sharedFor is how long requests are queued after a request of a second user.
	sharedFor = 30 * time.Second
)

// Sharer implements httpserver.Config.Share. Call Configure before the first request. It queues requests only while Run runs.
type Sharer struct {
	settings atomic.Pointer[settings]
	crowded  atomic.Bool   // at the last request
	shared   atomic.Bool   // two users have sent requests within sharedFor
	claim    atomic.Uint32 // of the last request that was verified
	woken    atomic.Bool   // Run has yet to read a byte from alarm
	alarm    atomic.Pointer[machine.PipeEnd]

	mu struct {
		sync.Mutex
		queue       queue
		users       map[string]*user
		last        string // the user of the last request
		sharedUntil time.Time
	}
}

type settings struct {
	verifier        *auth.Verifier
	fair            bool
	requests, bytes rates
}

// Configure applies a configuration to the requests that follow.
func (s *Sharer) Configure(c *control.Config, v *auth.Verifier) {
	s.settings.Store(&settings{verifier: v, fair: c.Get(control.LimitsFairShare).Bool(),
		requests: c.UserLimits(control.LimitsUserRequests), bytes: c.UserLimits(control.LimitsUserBandwidth)})
}

// Enter waits until a request may be served. An error tells the client to slow down.
func (s *Sharer) Enter(ctx *fasthttp.RequestCtx, api bool, connections int) (httpserver.Turn, error) {
	c := s.settings.Load()
	crowded := c.fair && connections > crowd
	if s.crowded.Load() != crowded {
		s.crowded.Store(crowded)
	}
	if len(c.requests)+len(c.bytes) == 0 && (!crowded || !s.shared.Load() && claimOf(ctx) == s.claim.Load()) {
		return nil, nil
	}
	name := identify(c.verifier, ctx, api)
	if name == "" {
		return nil, nil
	}
	t, err := s.admit(c, name, claimOf(ctx), crowded, time.Now())
	if t == nil {
		return nil, err
	}
	if t.ready != nil {
		select {
		case <-t.ready:
		case <-httpserver.Context(ctx).Done():
			t.End()
			return nil, ais.Errorf(ais.Unavailable, "the node is stopping")
		}
	}
	return t, nil
}

// Forwarded wraps the handler of requests from other nodes. They have had their turn there, but their users count as active.
func (s *Sharer) Forwarded(serve fasthttp.RequestHandler) fasthttp.RequestHandler {
	return func(ctx *fasthttp.RequestCtx) {
		if s.crowded.Load() && claimOf(ctx) != s.claim.Load() {
			// A signature that covers headers of the connection is invalid until serve has restored them.
			if name := identify(s.settings.Load().verifier, ctx, false); name != "" && name != anonymous {
				s.mu.Lock()
				s.notice(name, claimOf(ctx), time.Now())
				s.mu.Unlock()
			}
		}
		serve(ctx)
	}
}

// notice records that a user is active. mu is held.
func (s *Sharer) notice(name string, claim uint32, now time.Time) {
	if name != s.mu.last && s.mu.last != "" {
		s.mu.sharedUntil = now.Add(sharedFor)
	}
	s.mu.last = name
	s.claim.Store(claim)
	s.shared.Store(now.Before(s.mu.sharedUntil))
}

// admit applies the limits and the queue. It returns no turn if neither follows the request further.
func (s *Sharer) admit(c *settings, name string, claim uint32, crowded bool, now time.Time) (*turn, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.notice(name, claim, now)
	u, requests, bytes := s.user(name), c.requests.of(name), c.bytes.of(name)
	switch {
	case requests > 0 && u.requests.wait(now) > 0:
		return nil, ais.Errorf(ais.Unavailable, "user %s exceeds its limit of %d requests a second", name, requests)
	case bytes > 0 && u.bytes.wait(now) > burst:
		return nil, ais.Errorf(ais.Unavailable, "user %s exceeds its limit of %d bytes a second", name, bytes)
	case requests > 0:
		u.requests.spend(1, requests, now)
	}
	queued := crowded && s.shared.Load() && s.alarm.Load() != nil
	if !queued && bytes == 0 {
		return nil, nil
	}
	t := &turn{sharer: s, name: name, user: u, bytesPerSecond: bytes}
	if t.ended.Store(!queued); queued && !s.mu.queue.enter(t, now) {
		return nil, ais.Errorf(ais.Unavailable, "user %s has too many requests waiting", name)
	}
	if t.ready != nil && s.mu.queue.waiting == 1 {
		s.wake() // to watch for requests that overstay
	}
	return t, nil
}

// user returns the state of a user. mu is held.
func (s *Sharer) user(name string) *user {
	if s.mu.users == nil {
		s.mu.users = map[string]*user{}
	}
	if s.mu.users[name] == nil {
		s.mu.users[name] = new(user)
	}
	return s.mu.users[name]
}

// Run serves the queue, in which at most room requests wait, until ctx ends. The port must have stopped by then.
func (s *Sharer) Run(ctx context.Context, room int, pipe func() (_, _ machine.PipeEnd, _ error)) error {
	bell, alarm, err := pipe()
	if err != nil {
		return ais.Errorf(ais.Internal, "share: %w", err)
	}
	defer func() { _, _ = bell.Close(), alarm.Close() }()
	defer context.AfterFunc(ctx, func() { _ = bell.Close() })()
	least := 2 * runtime.GOMAXPROCS(0)
	s.mu.Lock()
	s.mu.queue = queue{room: room, window: window{least: least, size: least}}
	s.mu.Unlock()
	s.alarm.Store(&alarm)
	defer s.alarm.Store(nil)
	for buf := make([]byte, 8); ; {
		s.woken.Store(false)
		_ = bell.SetReadDeadline(s.advance(time.Now())) // Read fails too if this does
		switch _, err := bell.Read(buf); {
		case ctx.Err() != nil:
			return nil
		case errors.Is(err, os.ErrDeadlineExceeded):
			s.forgetIdle(time.Now())
		case err != nil:
			return ais.Errorf(ais.Internal, "share: %w", err)
		}
	}
}

// advance starts the requests whose turn has come, and returns when to call it again at the latest.
func (s *Sharer) advance(now time.Time) time.Time {
	s.mu.Lock()
	defer s.mu.Unlock()
	q := &s.mu.queue
	if q.advance(now); len(q.running) > 0 {
		return q.running[0].start.Add(q.window.place())
	}
	return now.Add(time.Minute)
}

func (s *Sharer) forgetIdle(now time.Time) {
	s.mu.Lock()
	defer s.mu.Unlock()
	maps.DeleteFunc(s.mu.users, func(_ string, u *user) bool {
		return u.running+len(u.waiting) == 0 && u.requests.paid.Before(now) && u.bytes.paid.Before(now)
	})
}

func (s *Sharer) wake() {
	if alarm := s.alarm.Load(); alarm != nil && s.woken.CompareAndSwap(false, true) {
		_, _ = io.WriteString(*alarm, "!") // fails only after Run has ended
	}
}

// turn implements httpserver.Turn.
type turn struct {
	sharer         *Sharer
	name           string
	user           *user // valid while the turn is in the queue
	bytesPerSecond int64
	ready          chan struct{} // closed when it may start; nil if it did not have to wait
	start          time.Time
	ended          atomic.Bool // it needs no place in the window
}

func (t *turn) Paced() bool { return t.bytesPerSecond > 0 }

func (t *turn) Pace(ctx context.Context, n int) {
	s, now := t.sharer, time.Now()
	s.mu.Lock()
	bytes := &s.user(t.name).bytes
	pause := bytes.wait(now)
	bytes.spend(n, t.bytesPerSecond, now)
	s.mu.Unlock()
	if pause > 0 {
		t.End()
		_ = flow.Sleep(ctx, pause) // the connection is closed if ctx has ended
	}
}

func (t *turn) End() {
	if t.ended.CompareAndSwap(false, true) {
		t.sharer.wake()
	}
}
