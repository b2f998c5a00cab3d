package transport

import (
	"context"
	"errors"
	"io"
	"sync"
	"time"

	"github.com/valyala/fasthttp"

	"github.com/ais/ais/internal/bufpool"
)

const (
	// trunkSilence is how long a trunk may deliver no reply while requests wait. New requests then avoid it: after a
	// partition, TCP can take many seconds to retransmit, while a new connection works at once.
	trunkSilence = time.Second
	// How long requests use pooled connections before a trunk is opened again.
	reopenAfterFailure = time.Second
)

// errNotTaken means that a trunk has not served a request, which can be sent on a pooled connection instead.
var errNotTaken = errors.New("the trunk did not take the request")

// trunk is the dialing end of a trunk. Its zero state takes no requests; serve opens it.
type trunk struct {
	out *outbox

	mu      sync.Mutex // guards what follows; taken after client.mu and before outbox.mu
	conn    *dialed    // nil until it is open
	pending map[uint64]chan outcome
	lastID  uint64
	heard   time.Time // the last reply, or the last request if all before it were answered
	owed    bool      // a request was sent since the last reply
	retired bool      // it takes no more requests, and closes when none is pending
	replace time.Time // when a retired trunk may be replaced
}

type outcome struct {
	reply []byte // from bufpool
	err   error
}

// trunkTo returns the trunk to a peer, or nil if there can be none. It never waits: a missing trunk is opened in
// the background, and requests use pooled connections meanwhile. Those also report why a peer is unreachable.
func (e *Endpoint) trunkTo(ctx context.Context, to Address) *trunk {
	e.mu.Lock()
	defer e.mu.Unlock()
	if e.closed {
		return nil
	}
	t := e.trunks[to]
	if most := e.config.Outgoing; t == nil && most > 0 && len(e.trunks) >= most/4 {
		return nil // a trunk is not closed to make room, so trunks must leave most connections to others
	}
	if t == nil || t.replaceable() {
		t = &trunk{out: newOutbox(), pending: map[uint64]chan outcome{}}
		e.trunks[to] = t
		open, cancel := context.WithTimeout(context.WithoutCancel(ctx), e.config.DialTimeout)
		e.opening[t] = cancel
		e.opened.Go(func() { e.runTrunk(open, t, to) })
	}
	return t
}

// runTrunk opens a trunk, and delivers its replies until it ends.
func (e *Endpoint) runTrunk(ctx context.Context, t *trunk, to Address) {
	d := e.openTrunk(ctx, to)
	e.mu.Lock()
	e.opening[t]()
	delete(e.opening, t)
	e.mu.Unlock()
	t.mu.Lock()
	t.conn, t.heard = d, time.Now()
	if d == nil {
		t.retire(reopenAfterFailure)
	}
	t.mu.Unlock()
	if d == nil {
		return
	}
	done := make(chan struct{})
	var writing sync.WaitGroup
	writing.Go(func() { t.out.run(d.Conn, e.config.StallTimeout, done) })
	err := t.receive(d)
	e.hangUp(d)
	close(done)
	writing.Wait()
	t.fail(unexpected(err))
}

// openTrunk returns the connection, or nil.
func (e *Endpoint) openTrunk(ctx context.Context, to Address) *dialed {
	d, err := e.dialForCalls(ctx, to)
	if err != nil {
		return nil
	}
	stop := context.AfterFunc(ctx, d.abort)
	var h fasthttp.ResponseHeader
	_, err = io.WriteString(d, "POST "+trunkPath+" HTTP/1.1\r\nHost: ais\r\nConnection: Upgrade\r\nUpgrade: "+trunkToken+"\r\nContent-Length: 0\r\n\r\n")
	if err == nil {
		err = readHeader(d.reader, &h)
	}
	if stop() && err == nil && h.StatusCode() == fasthttp.StatusSwitchingProtocols {
		return d
	}
	e.hangUp(d)
	return nil
}

func (t *trunk) receive(d *dialed) error {
	for {
		m, err := readMessage(d.reader)
		if err != nil {
			return err
		}
		t.deliver(m)
	}
}

func (t *trunk) deliver(m message) {
	t.mu.Lock()
	defer t.mu.Unlock()
	o := outcome{err: errNotTaken}
	switch m.kind {
	case kindClosing:
		t.retire(reopenAfterFailure)
		return
	case kindTooLong, kindDeclined:
	default:
		o = outcome{reply: m.body}
	}
	t.heard, t.owed = time.Now(), false
	if waiter := t.pending[m.id]; waiter != nil {
		waiter <- o
		t.forget(m.id)
	} else {
		bufpool.Put(m.body)
	}
}

// fail ends the requests of a broken trunk. The writer has stopped.
func (t *trunk) fail(err error) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.retire(reopenAfterFailure)
	taken := t.out.taken()
	for id, waiter := range t.pending {
		if id > taken {
			waiter <- outcome{err: errNotTaken}
		} else {
			waiter <- outcome{err: err}
		}
	}
	clear(t.pending)
}

// exchange sends a request and returns the reply, a buffer from bufpool.
func (t *trunk) exchange(ctx context.Context, parts ...[]byte) ([]byte, error) {
	waiter := make(chan outcome, 1)
	id, ok := t.send(waiter, parts)
	if !ok {
		return nil, errNotTaken
	}
	select {
	case o := <-waiter:
		return o.reply, o.err
	case <-ctx.Done():
		t.mu.Lock()
		defer t.mu.Unlock()
		t.forget(id)
		return nil, ctx.Err()
	}
}

func (t *trunk) send(waiter chan outcome, parts [][]byte) (id uint64, ok bool) {
	size := 0
	for _, p := range parts {
		size += len(p)
	}
	now := time.Now()
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.conn == nil || t.retired {
		return 0, false
	}
	if !t.owed && len(t.pending) == 0 {
		t.heard = now
	} else if now.Sub(t.heard) > trunkSilence {
		t.retire(0)
		return 0, false
	}
	if size > messageMax || len(t.pending) >= trunkPending || t.out.full() {
		return 0, false
	}
	t.lastID++
	t.pending[t.lastID], t.owed = waiter, true
	t.out.put(kindRequest, t.lastID, parts...)
	return t.lastID, true
}

// forget ends a request. t.mu is held.
func (t *trunk) forget(id uint64) {
	delete(t.pending, id)
	t.closeIfDone()
}

// retire makes the trunk take no more requests. t.mu is held.
func (t *trunk) retire(pause time.Duration) {
	if !t.retired {
		t.retired, t.replace = true, time.Now().Add(pause)
	}
	t.closeIfDone()
}

func (t *trunk) closeIfDone() {
	if t.retired && t.conn != nil && len(t.pending) == 0 {
		t.conn.abort()
	}
}

func (t *trunk) replaceable() bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.retired && !time.Now().Before(t.replace)
}

// sweepTrunks closes the trunks that have been unused for Config.PoolIdle.
func (e *Endpoint) sweepTrunks(now time.Time) {
	e.mu.Lock()
	defer e.mu.Unlock()
	for to, t := range e.trunks {
		t.mu.Lock()
		if t.conn != nil && len(t.pending) == 0 && now.Sub(t.heard) >= e.config.PoolIdle {
			t.retire(0)
		}
		t.mu.Unlock()
		if t.replaceable() {
			delete(e.trunks, to)
		}
	}
}
