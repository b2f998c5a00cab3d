package transport

import (
	"bufio"
	"context"
	"net"
	"slices"
	"sync"
	"time"

	"github.com/ais/ais"
)

// client is the dialing half of an endpoint.
type client struct {
	mu      sync.Mutex // guards what follows; nothing is locked under it
	closed  bool
	dials   int // connections being made, not yet in conns
	passing int // users of the pools of Do
	pools   map[errand]*pool
	conns   map[*dialed]struct{} // all that are open: idle, of a request, of a stream
	opened  sync.WaitGroup       // streams and trunks; added to under mu while not closed
	trunks  map[Address]*trunk
	opening map[*trunk]context.CancelFunc
}

// errand is what a pool is for. Calls and requests that are passed on do not share one: clients that are
// slow to take what they asked for must not keep the nodes from talking.
type errand struct {
	to     Address
	passed bool
}

// pool is the connections to one address.
//
// Invariant: while a request waits, no connection is idle.
type pool struct {
	slots   chan struct{}  // one per connection that is in use
	idle    []*dialed      // those that are not, the longest idle first
	waiting []chan *dialed // requests that wait for one of them, the longest first; nil tells them to make one
	dialing int            // connections that are being made
	users   int            // goroutines that hold or wait for a slot; 0 and no idle one: the pool is dropped
}

const (
	// dialingMost is how many connections of a pool are made at once while requests have patience. A handshake costs
	// both ends more than most requests do: where hundreds begin together, none is through in time, and the nodes do
	// nothing else.
	dialingMost = 16
	// dialPatience is how long a request waits for a connection that others use or make. Then it makes its own: theirs
	// may hang, because the peer was cut off when they began.
	dialPatience = 200 * time.Millisecond
)

// dialed is a connection to a peer. While it is in use, it is its user's alone but for abort.
type dialed struct {
	net.Conn
	peer   Peer
	calls  bool      // it is a trunk, or in a pool for calls; guarded by client.mu
	since  time.Time // idle since then
	reader *bufio.Reader
	writer *bufio.Writer
}

// abort ends reads and writes at once.
func (d *dialed) abort() { _ = d.SetDeadline(time.Unix(1, 0)) }

// cut closes a connection without a word: saying goodbye would wait for a peer that may be dead.
func cut(nc net.Conn) {
	if over, ok := nc.(interface{ NetConn() net.Conn }); ok {
		nc = over.NetConn()
	}
	_ = nc.Close()
}

// lease is a connection of a pool in the hands of one request, bound to its ctx.
type lease struct {
	*dialed
	ctx  context.Context
	e    *Endpoint
	what errand
	pool *pool
	stop func() bool // unbinds from ctx; false if ctx has ended
}

// borrow takes an idle connection to an address or makes one; where too many are in use, it waits.
func (e *Endpoint) borrow(ctx context.Context, what errand) (*lease, error) {
	to := what.to
	if ctx.Err() != nil {
		return nil, contextError(ctx, to.String())
	}
	p, err := e.join(what)
	if err != nil {
		return nil, err
	}
	select {
	case p.slots <- struct{}{}:
	case <-ctx.Done():
		e.part(what, p)
		return nil, contextError(ctx, to.String())
	}
	d, err := e.obtain(ctx, what, p)
	if err != nil {
		<-p.slots
		e.part(what, p)
		return nil, err
	}
	return &lease{dialed: d, ctx: ctx, e: e, what: what, pool: p, stop: context.AfterFunc(ctx, d.abort)}, nil
}

// obtain takes an idle connection, waits for one, or makes one.
func (e *Endpoint) obtain(ctx context.Context, what errand, p *pool) (*dialed, error) {
	d, wait := e.takeIdle(p)
	if wait != nil {
		d = e.await(ctx, p, wait)
	}
	if d != nil {
		return d, nil
	}
	defer e.dialEnded(p)
	if what.passed {
		return e.dial(ctx, what.to)
	}
	return e.dialForCalls(ctx, what.to)
}

// await gives the connection that wait brings, or nil: then the caller is counted as one that makes its own.
func (e *Endpoint) await(ctx context.Context, p *pool, wait chan *dialed) *dialed {
	patience := time.NewTimer(dialPatience)
	defer patience.Stop()
	select {
	case d := <-wait:
		return d
	case <-patience.C:
	case <-ctx.Done():
	}
	e.mu.Lock()
	defer e.mu.Unlock()
	i := slices.Index(p.waiting, wait)
	if i < 0 {
		return <-wait // it was sent under e.mu
	}
	p.waiting = slices.Delete(p.waiting, i, i+1)
	p.dialing++
	return nil
}

// dialEnded uncounts one that made a connection, or did not; the next one's turn has come.
func (e *Endpoint) dialEnded(p *pool) {
	e.mu.Lock()
	defer e.mu.Unlock()
	p.dialing--
	if p.dialing < dialingMost && len(p.waiting) > 0 {
		p.dialing++
		p.next(nil)
	}
}

// next brings d to the request that has waited longest. The endpoint's lock is held.
func (p *pool) next(d *dialed) {
	p.waiting[0] <- d
	p.waiting = slices.Delete(p.waiting, 0, 1)
}

// putIdle leaves a connection to the next request; it is false where the endpoint is closed.
func (e *Endpoint) putIdle(p *pool, d *dialed) bool {
	e.mu.Lock()
	defer e.mu.Unlock()
	switch {
	case e.closed:
		return false
	case len(p.waiting) > 0:
		p.next(d)
	default:
		d.since = time.Now()
		p.idle = append(p.idle, d)
	}
	return true
}

// giveBack returns the connection; good says that it stands at the end of a reply.
func (l *lease) giveBack(good bool) {
	if !l.stop() || l.reader.Buffered() > 0 {
		good = false
	}
	e := l.e
	if !good || l.SetDeadline(time.Time{}) != nil || !e.putIdle(l.pool, l.dialed) {
		e.hangUp(l.dialed)
	}
	<-l.pool.slots
	e.part(l.what, l.pool)
}

// join finds or makes the pool of an errand and counts a user of it; part uncounts.
func (e *Endpoint) join(what errand) (*pool, error) {
	e.mu.Lock()
	defer e.mu.Unlock()
	if e.closed {
		return nil, e.stopped()
	}
	if what.passed {
		if most := e.config.Passing; most > 0 && e.passing >= most {
			return nil, busy(what.to)
		}
		e.passing++
	}
	p := e.pools[what]
	if p == nil {
		size := e.config.Pool
		if what.passed {
			size = e.config.PassedPool
		}
		p = &pool{slots: make(chan struct{}, size)}
		e.pools[what] = p
	}
	p.users++
	return p, nil
}

func (e *Endpoint) part(what errand, p *pool) {
	e.mu.Lock()
	defer e.mu.Unlock()
	p.users--
	if what.passed {
		e.passing--
	}
	e.dropEmpty(what, p)
}

// dropEmpty forgets a pool that nobody uses. e.mu is held.
func (e *Endpoint) dropEmpty(what errand, p *pool) {
	if p.users == 0 && len(p.idle) == 0 {
		delete(e.pools, what)
	}
}

func (e *Endpoint) stopped() error {
	return ais.Errorf(ais.Unavailable, "transport: node %v has stopped", e.self.Node)
}

// takeIdle gives the connection used last, if there is one that still stands. Without one, wait brings the next, or
// is nil too: then the caller is counted as one that makes its own.
func (e *Endpoint) takeIdle(p *pool) (d *dialed, wait chan *dialed) {
	for {
		e.mu.Lock()
		n := len(p.idle)
		if n == 0 {
			defer e.mu.Unlock()
			if p.dialing < dialingMost {
				p.dialing++
				return nil, nil
			}
			wait = make(chan *dialed, 1)
			p.waiting = append(p.waiting, wait)
			return nil, wait
		}
		d := p.idle[n-1]
		p.idle[n-1] = nil
		p.idle = p.idle[:n-1]
		e.mu.Unlock()
		if time.Since(d.since) < e.config.PoolIdle && e.links.Quiet(d.Conn) {
			return d, nil
		}
		e.hangUp(d)
	}
}

// Buffers of a dialed connection. The reader must hold the header of a reply.
const (
	dialedReader = 32 << 10
	dialedWriter = 16 << 10
)

// dial makes a connection and checks who answers.
func (e *Endpoint) dial(ctx context.Context, to Address) (*dialed, error) {
	if !e.beginDial() {
		return nil, busy(to)
	}
	dctx, cancel := context.WithTimeout(ctx, e.config.DialTimeout)
	defer cancel()
	nc, peer, err := e.links.Dial(dctx, to)
	e.mu.Lock()
	defer e.mu.Unlock()
	e.dials--
	if err != nil {
		e.counts.undialed.Add(1)
		return nil, networkError(ctx, to, err)
	}
	e.counts.dialed.Add(1)
	d := &dialed{Conn: nc, peer: peer, reader: bufio.NewReaderSize(nc, dialedReader), writer: bufio.NewWriterSize(nc, dialedWriter)}
	if e.closed {
		cut(nc)
		return nil, e.stopped()
	}
	e.conns[d] = struct{}{}
	return d, nil
}

// dialForCalls is dial for a connection that CutCalls closes.
func (e *Endpoint) dialForCalls(ctx context.Context, to Address) (*dialed, error) {
	d, err := e.dial(ctx, to)
	if err != nil {
		return nil, err
	}
	e.mu.Lock()
	defer e.mu.Unlock()
	d.calls = true
	return d, nil
}

// CutCalls makes the calls that wait for a node Unavailable. A later call needs a new connection, so it reaches the node
// if that runs, and otherwise fails within Config.DialTimeout. Streams and the requests of Do go on.
func (e *Endpoint) CutCalls(node ais.NodeID) {
	e.mu.Lock()
	defer e.mu.Unlock()
	for d := range e.conns {
		if d.calls && d.peer.Node == node {
			cut(d.Conn) // its user hangs up
		}
	}
	for what, p := range e.pools {
		p.idle = slices.DeleteFunc(p.idle, func(d *dialed) bool {
			isCut := d.calls && d.peer.Node == node
			if isCut {
				delete(e.conns, d)
			}
			return isCut
		})
		e.dropEmpty(what, p)
	}
}

// hangUp closes a connection.
func (e *Endpoint) hangUp(d *dialed) {
	e.mu.Lock()
	delete(e.conns, d)
	e.mu.Unlock()
	cut(d.Conn)
}

// sweep closes connections that were not used for long, until ctx ends.
func (e *Endpoint) sweep(ctx context.Context) {
	ticker := time.NewTicker(max(e.config.PoolIdle/2, time.Millisecond))
	defer ticker.Stop()
	for {
		select {
		case <-ctx.Done():
			return
		case now := <-ticker.C:
			for _, d := range e.takeOld(now) {
				e.hangUp(d)
			}
			e.sweepTrunks(now)
		}
	}
}

func (e *Endpoint) takeOld(now time.Time) (old []*dialed) {
	e.mu.Lock()
	defer e.mu.Unlock()
	for what, p := range e.pools {
		n := slices.IndexFunc(p.idle, func(d *dialed) bool { return now.Sub(d.since) < e.config.PoolIdle })
		if n < 0 {
			n = len(p.idle)
		}
		old = append(old, p.idle[:n]...)
		p.idle = slices.Delete(p.idle, 0, n)
		e.dropEmpty(what, p)
	}
	return old
}

// shut closes all dialed connections and waits for their streams to end; none are made afterwards.
func (e *Endpoint) shut() {
	e.mu.Lock()
	e.closed = true
	for d := range e.conns {
		cut(d.Conn)
	}
	clear(e.conns)
	for _, cancel := range e.opening {
		cancel()
	}
	e.mu.Unlock()
	e.opened.Wait()
}
