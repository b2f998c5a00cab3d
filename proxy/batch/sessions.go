package batch

import (
	"context"
	"sync"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/proxy/member"
)

const (
	// sessionIdleMax ends a session whose lane has died or stalls. An open shard delays the removal of its disk.
	sessionIdleMax = 15 * time.Second
	sessionsMax    = 1024
)

// session keeps the shards of a lane open between its calls. One call at a time uses it.
type session struct {
	ctx    context.Context // of its shards, which outlive the call that opens them
	cancel context.CancelFunc
	room   *member.Room
	shards []sessionShard
	left   int         // shards whose last want has not been answered
	expiry *time.Timer // runs between calls
}

type sessionShard struct {
	mu sync.Mutex // held while the shard is opened
	heldShard
	tried  bool  // it is opened only once
	status uint8 // of its entries once it has been tried, unless it is open
}

func newSession(ctx context.Context, members *member.Reader, plan []planned) *session {
	s := &session{room: members.NewRoom(), shards: make([]sessionShard, len(plan)), left: len(plan)}
	s.ctx, s.cancel = context.WithCancel(context.WithoutCancel(ctx))
	for i, p := range plan {
		s.shards[i].heldShard = newHeldShard(p)
	}
	return s
}

// shardOf returns nil for an entry that is not in the plan. s may be nil.
func (s *session) shardOf(w *wanted) *sessionShard {
	if s == nil || w.Shard < 1 || w.Shard > len(s.shards) {
		return nil
	}
	h := &s.shards[w.Shard-1]
	if w.Want < 0 || w.Want >= len(h.wants) {
		return nil
	}
	return h
}

// answered closes a shard after its last want, or after a failure. Its remaining wants then fail too, and are read singly.
func (s *session) answered(w *wanted, status uint8) {
	h := s.shardOf(w)
	if h == nil {
		return
	}
	if h.isLast(w.Want) {
		s.left--
	}
	if h.isLast(w.Want) || status == statusFailed {
		h.mu.Lock()
		defer h.mu.Unlock()
		h.close()
	}
}

func (s *session) close() {
	for i := range s.shards {
		s.shards[i].close()
	}
	s.room.Close()
	s.cancel()
}

type sessionID struct {
	node   ais.NodeID
	number uint64
}

// sessions has the sessions that wait for their next call. It is safe for concurrent use.
type sessions struct {
	mu      sync.Mutex
	idle    map[sessionID]*session
	stopped bool
}

// take returns nil if the session has ended. The caller parks or closes it.
func (t *sessions) take(id sessionID) *session {
	t.mu.Lock()
	defer t.mu.Unlock()
	s := t.idle[id]
	if s != nil {
		s.expiry.Stop()
		delete(t.idle, id)
	}
	return s
}

// park keeps a session for its next call, and reports false if it cannot.
func (t *sessions) park(id sessionID, s *session) bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.stopped || len(t.idle) == sessionsMax || t.idle[id] != nil {
		return false
	}
	if t.idle == nil {
		t.idle = map[sessionID]*session{}
	}
	t.idle[id] = s
	s.expiry = time.AfterFunc(sessionIdleMax, func() { t.end(id) })
	return true
}

func (t *sessions) end(id sessionID) {
	s := t.take(id)
	if s != nil {
		s.close()
	}
}

// stop ends all sessions, and refuses further ones.
func (t *sessions) stop() {
	t.mu.Lock()
	t.stopped = true
	idle := t.idle
	t.idle = nil
	t.mu.Unlock()
	for _, s := range idle {
		s.expiry.Stop()
		s.close()
	}
}
