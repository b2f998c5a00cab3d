package gossip

import (
	"context"
	"math/rand/v2"
	"net/netip"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/hashicorp/memberlist"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/flow"
)

const (
	// HintsMax is how many hints wait for their reader; one more drops the oldest.
	HintsMax = 256

	metaEvery      = time.Second
	addressEvery   = time.Second            // between two attempts to resolve the address to advertise
	recheckEvery   = 5 * time.Second        // between two checks that it still resolves to the same
	joinDelayMin   = 100 * time.Millisecond // while alone
	joinDelayMax   = 5 * time.Second
	lookRoundEvery = 10 * time.Second // not alone: for those that a partition has made strangers
	seedsAtOnce    = 3
	aloneEvery     = time.Minute // between two lines in the log
	leaveTimeout   = time.Second
)

// Gossip is this node's part. New makes it, Run runs it, once.
type Gossip struct {
	config Config
	counts counts
	hints  chan Hint
	ready  chan struct{} // closed once the port is bound
	number atomic.Int32  // of the port, after ready
	port   *port         // replaced together with list when the advertised address changes
	list   *memberlist.Memberlist
	queue  memberlist.TransmitLimitedQueue // notices on their way

	mu struct {
		sync.Mutex
		roster *roster
		meta   []byte // as last encoded
	}
}

// New checks a configuration. It opens and starts nothing.
func New(c Config) (*Gossip, error) {
	if err := c.validate(); err != nil {
		return nil, err
	}
	g := &Gossip{config: c, hints: make(chan Hint, HintsMax), ready: make(chan struct{})}
	g.mu.roster = newRoster(c.Node)
	g.queue.RetransmitMult = 3
	g.queue.NumNodes = g.size
	return g, nil
}

// Members are the other nodes that gossip knows, by id; those that are gone too, for a while.
func (g *Gossip) Members() []Member {
	g.mu.Lock()
	defer g.mu.Unlock()
	return g.mu.roster.list(time.Now())
}

// Hints tells what changes. It is never closed.
func (g *Gossip) Hints() <-chan Hint { return g.hints }

// Stats are counters of what was refused and dropped.
func (g *Gossip) Stats() Stats { return g.counts.stats() }

// Ready is closed once the port is bound; then Port is its number.
func (g *Gossip) Ready() <-chan struct{} { return g.ready }
func (g *Gossip) Port() int              { return int(g.number.Load()) }

// Run gossips until ctx ends, then says that the node leaves, and returns nil. It returns an error if
// the port cannot be bound, or Meta does not fit.
func (g *Gossip) Run(ctx context.Context) error {
	if err := g.readMeta(); err != nil {
		return err
	}
	for {
		advertise, err := g.awaitAddress(ctx)
		if ctx.Err() != nil {
			return nil
		}
		if err != nil {
			return err
		}
		if err := g.runAt(ctx, advertise[0]); err != nil || ctx.Err() != nil {
			return err
		}
	}
}

// runAt gossips until ctx ends or the advertised name resolves to another address, which memberlist cannot change
// while it runs. After a move, DNS can give the old address for some time.
func (g *Gossip) runAt(parent context.Context, advertise netip.AddrPort) (err error) {
	ctx, moved := context.WithCancel(parent)
	defer moved()
	g.port, err = openPort(ctx, g.config.network(), g.config.Bind, advertise, g.config.Cluster.String(), &g.counts)
	if err != nil {
		return err
	}
	events := events{ctx, g}
	logs := &logWriter{ctx: context.WithoutCancel(ctx), logger: g.config.Logger, counts: &g.counts, accuse: events.accuse}
	settings := g.config.memberlistConfig(g.port, logs)
	hooks := (*hooks)(g)
	settings.Delegate, settings.Events, settings.Alive, settings.Ping = hooks, events, hooks, hooks
	g.port.listen()
	defer g.port.wait()
	if g.number.Swap(int32(g.port.number())) == 0 {
		close(g.ready)
	}
	if !g.awaitCompany(ctx) {
		return g.port.Shutdown()
	}
	g.list, err = memberlist.Create(settings)
	if err != nil {
		g.port.Shutdown()
		return ais.Errorf(ais.Internal, "gossip: %w", err)
	}
	g.config.Logger.Info("gossip started", "advertise", advertise)

	own := g.list.LocalNode().Address() // not later: UpdateNode rewrites the node that this points to
	var joining sync.WaitGroup
	joining.Go(func() { g.keepJoining(ctx, own) })
	joining.Go(func() {
		g.awaitMove(ctx, advertise)
		moved()
	})
	g.keepMeta(ctx)
	g.port.hangUp() // joining ends
	joining.Wait()
	if parent.Err() != nil {
		g.leave()
		return nil
	}
	_ = g.list.Shutdown() // without leaving: a node that has left cannot return in the same incarnation
	g.mu.Lock()
	defer g.mu.Unlock()
	g.mu.roster = newRoster(g.config.Node)
	return nil
}

// awaitCompany waits until there is a seed, or another node calls. A sole node so does without the timers of memberlist,
// which fire twelve times a second. It reports false if ctx ends first.
func (g *Gossip) awaitCompany(ctx context.Context) bool {
	for called := false; !called && (g.config.Seeds == nil || len(g.config.Seeds()) == 0); {
		select {
		case <-g.port.called:
			called = true
		case <-flow.Tick(metaEvery):
		case <-ctx.Done():
			return false
		}
		_ = g.readMeta() // keepMeta reports an error that lasts
	}
	return true
}

// awaitMove returns when ctx ends, or when the advertised name resolves and no longer to current.
func (g *Gossip) awaitMove(ctx context.Context, current netip.AddrPort) {
	ticker := time.NewTicker(recheckEvery)
	defer ticker.Stop()
	for flow.Wait(ctx, ticker.C) {
		now, err := g.config.advertised(ctx)
		if err != nil || now[0].Addr().IsLoopback() && !current.Addr().IsLoopback() {
			continue // the name, or those of the seeds, do not resolve just now
		}
		if !slices.Contains(now, current) {
			g.config.Logger.Info("the advertised name has a new address; restarting gossip", "old", current, "new", now[0])
			return
		}
	}
}

// awaitAddress finds the address to advertise. A name that cannot be resolved just now (DNS often comes
// later than the node) is tried again; without gossip the cluster works, so nothing ends for it.
func (g *Gossip) awaitAddress(ctx context.Context) (address []netip.AddrPort, err error) {
	for told := false; ; told = true {
		address, err = g.config.advertised(ctx)
		if err == nil || !ais.IsKind(err, ais.Unavailable) {
			return address, err
		}
		if !told {
			g.config.Logger.Warn("gossip waits for its address", "err", err)
		}
		if flow.Sleep(ctx, addressEvery) != nil {
			return address, err
		}
	}
}

// keepMeta tells the others when Meta has changed, at most once in metaEvery.
func (g *Gossip) keepMeta(ctx context.Context) {
	ticker := time.NewTicker(metaEvery)
	defer ticker.Stop()
	for flow.Wait(ctx, ticker.C) {
		before := string(g.encodedMeta())
		if err := g.readMeta(); err != nil {
			g.config.Logger.Error("gossip failed", "err", err)
			continue
		}
		if string(g.encodedMeta()) != before {
			// It queues the change and then waits until it has been sent often enough, which is of no
			// use here: a nanosecond is not to wait.
			_ = g.list.UpdateNode(time.Nanosecond)
		}
	}
}

func (g *Gossip) readMeta() error {
	m := g.config.Meta()
	if m.Node != g.config.Node {
		return ais.Errorf(ais.Invalid, "gossip: metadata of node %v at node %v", m.Node, g.config.Node)
	}
	b, err := m.Encode()
	if err != nil {
		return err
	}
	g.mu.Lock()
	g.mu.meta = b
	g.mu.Unlock()
	return nil
}

func (g *Gossip) encodedMeta() []byte {
	g.mu.Lock()
	defer g.mu.Unlock()
	return g.mu.meta
}

// keepJoining looks for others: with growing pauses while this node is alone, seldom when it is not.
func (g *Gossip) keepJoining(ctx context.Context, own string) {
	delay, told := joinDelayMin, time.Now()
	for {
		err := g.join(ctx, own)
		wait := lookRoundEvery
		if g.alone() {
			delay = min(delay*2, joinDelayMax)
			wait = delay/2 + rand.N(delay)
			if now := time.Now(); err != nil && now.Sub(told) >= aloneEvery {
				told = now
				g.config.Logger.Warn("gossip: no node answers", "err", err)
			}
		} else {
			delay = joinDelayMin
		}
		if !g.pause(ctx, wait) {
			return
		}
	}
}

// pause waits; while it is a long wait of a node with company, it ends when the company is gone.
func (g *Gossip) pause(ctx context.Context, wait time.Duration) bool {
	company := !g.alone()
	until := time.Now().Add(wait)
	ticker := time.NewTicker(min(wait, time.Second))
	defer ticker.Stop()
	for {
		select {
		case <-ctx.Done():
			return false
		case now := <-ticker.C:
			if !now.Before(until) || company && g.alone() {
				return true
			}
		}
	}
}

// join asks a few of the seeds that are not known to be there.
func (g *Gossip) join(ctx context.Context, own string) error {
	if g.config.Seeds == nil {
		return nil
	}
	g.mu.Lock()
	known := g.mu.roster.present()
	g.mu.Unlock()
	seeds := g.config.Seeds()
	var last error
	asked := 0
	for _, i := range rand.Perm(len(seeds)) {
		addresses, err := g.config.resolve(ctx, seeds[i])
		if err != nil {
			last = err
			continue
		}
		// A name may stand for several nodes, this one among them.
		addresses = slices.DeleteFunc(addresses, func(a netip.AddrPort) bool { return known[a.String()] || a.String() == own })
		if len(addresses) == 0 {
			continue
		}
		address := addresses[rand.IntN(len(addresses))]
		if _, err := g.list.Join([]string{address.String()}); err != nil {
			last = ais.Errorf(ais.Unavailable, "gossip: join %s: %w", seeds[i], err)
		}
		if asked++; asked == seedsAtOnce || ctx.Err() != nil {
			break
		}
	}
	return last
}

// leave says that this node goes, and closes everything.
func (g *Gossip) leave() {
	if !g.alone() {
		epoch := g.config.Meta().Epoch
		g.pass(notice{kind: noticeLeave, by: g.config.Node, about: g.config.Node, epoch: epoch})
		if err := g.list.Leave(leaveTimeout); err != nil {
			g.config.Logger.Warn("gossip: cannot announce departure", "err", err)
		}
	}
	_ = g.list.Shutdown() // closes port, and gives no error
}

func (g *Gossip) alone() bool { return g.size() <= 1 }

// size is how many nodes are there, this one included.
func (g *Gossip) size() int {
	g.mu.Lock()
	defer g.mu.Unlock()
	return len(g.mu.roster.present()) + 1
}

// publish applies an event to the roster and tells its hint.
func (g *Gossip) publish(event func(r *roster, now time.Time) (Hint, bool)) (fresh bool) {
	g.mu.Lock()
	defer g.mu.Unlock()
	hint, fresh := event(g.mu.roster, time.Now())
	for fresh {
		select {
		case g.hints <- hint:
			return true
		default:
		}
		select {
		case <-g.hints:
			g.counts.hintsDropped.Add(1)
		default:
		}
	}
	return false
}

// pass sends a notice to all, by way of some.
func (g *Gossip) pass(n notice) { g.queue.QueueBroadcast(broadcast{about: n.about, bytes: n.encode()}) }
