package restore

import (
	"context"
	"errors"
	"io/fs"
	"log/slog"
	"path/filepath"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/tinylib/msgp/msgp"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/disk"
	"github.com/ais/ais/internal/cluster/rpc"
	"github.com/ais/ais/internal/program/flow"
)

const (
	ledgerBase    = "confirmed"
	uncheckedBase = "unchecked"

	patience  = 5 * time.Second       // for a peer that is reachable, but not ready to be compared
	retrySoon = 20 * time.Millisecond // while the start waits
	retryLate = time.Second

	// The ledger is updated as often as 1/saveShare of one core allows, but well before a tombstone can be purged.
	saveShare = 400
	saveMin   = time.Second
	saveMax   = 30 * time.Second
)

// Config connects a Checker to its node.
type Config struct {
	FS      disk.FS
	Dir     string // the node's directory
	Network rpc.Caller
	Index   func() ais.ControlIndex
	// Reach waits until the node and its target have applied the control state up to an index.
	Reach func(context.Context, ais.ControlIndex) error
	Lease func() error
	Log   *slog.Logger
}

// Checker checks a target's disks against its peers, and answers their checks. Call Check once, and then Run.
type Checker struct {
	Config
	disks   *Disks
	ledger  atomic.Pointer[ledger] // nil while the target's records are no evidence
	ticks   tickBook
	ticker  *ticker
	checked atomic.Bool
	serving atomic.Bool
	called  chan struct{} // an unchecked peer has shown that it is reachable

	// Of this start, until the first lease shows that the map is current. Only Check and Run use them.
	current start // without peers
	known   []ais.NodeID

	servingSince ais.MapVersion // writes of this map and later ones may be under way

	mu     sync.Mutex
	starts []start
	doubts []Doubt // not recorded yet; only comparisons add to it, so Run reads it between them without mu
}

// NewChecker returns a Checker that tells its peers that the target is still opening.
func NewChecker(cfg Config) *Checker { return &Checker{Config: cfg, called: make(chan struct{}, 1)} }

// Checked reports whether Check has finished its comparisons.
func (c *Checker) Checked() bool { return c.checked.Load() }

// Serving reports whether Run has let the target serve.
func (c *Checker) Serving() bool { return c.serving.Load() }

// BeforeMap must be called before the target applies a map. It reads no index.
func (c *Checker) BeforeMap(next *cmap.Map) {
	if l := c.ledger.Load(); l != nil {
		l.beforeMap(next)
	}
}

// Check compares the disks of a target that does not run yet with all reachable peers. It calls record if they have
// gone back in time, or if restored says so already. record gets the disks, or nil for all.
func (c *Checker) Check(ctx context.Context, d *Disks, restored bool, record func(context.Context, []ais.MountpathID) error) error {
	c.disks = d
	l := newLedger(d)
	var confirmed ledgerFile
	var unchecked uncheckedFile
	var ticks ticksFile
	for base, value := range map[string]msgp.Unmarshaler{ledgerBase: &confirmed, uncheckedBase: &unchecked, ticksBase: &ticks} {
		if err := readFile(c.FS, c.path(base), value); err != nil && !errors.Is(err, fs.ErrNotExist) {
			c.Log.Warn("a restore from a snapshot may go unnoticed", "err", err)
		}
	}
	for _, n := range ticks.Nodes {
		c.ticks.note(n.Node, n.Ticks...)
	}
	for _, p := range confirmed.Peers {
		for _, x := range p.Slots {
			l.note(p.Node, x)
		}
	}
	l.unsaved = false
	var some []ais.MountpathID
	if !restored {
		began := time.Now()
		ticks, remembered := readTicks(d.Mountpaths())
		c.ticks.note(d.Self, remembered...) // the node's directory may have gone back with a disk
		c.begin(unchecked.Starts, ticks)
		c.ledger.Store(l)
		if restored, some = c.checkReachable(ctx, append(d.Rewound(), rewound(ticks, c.ticks.of(d.Self))...)); !restored && c.known != nil {
			c.Log.Info("checked the disks against the other targets", "postponed", len(c.uncheckedPeers()), "took", time.Since(began).Round(time.Millisecond))
		}
	}
	c.checked.Store(true)
	if restored || len(some) > 0 {
		c.ledger.Store(nil)
		if err := record(ctx, some); err != nil {
			return err
		}
		c.forget(some)
		c.ledger.Store(l)
	}
	c.saveUnchecked()
	if c.ticker = newTicker(c); restored || len(some) > 0 {
		c.ticker.tick() // or the next start would repeat the finding
	}
	return nil
}

// forget ends the comparisons that could only repeat a finding about some disks, or about all if none is named.
func (c *Checker) forget(some []ais.MountpathID) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if len(some) == 0 {
		c.starts, c.current, c.known = nil, start{}, nil
	}
	without := func(ticks []tick) []tick {
		return slices.DeleteFunc(slices.Clone(ticks), func(t tick) bool { return slices.Contains(some, t.Mountpath) })
	}
	c.current.Ticks = without(c.current.Ticks)
	for i := range c.starts {
		c.starts[i].Ticks = without(c.starts[i].Ticks)
	}
}

func (c *Checker) path(base string) string { return filepath.Join(c.Dir, base) }

// begin notes the target's positions. A peer that is unchecked since an earlier start keeps the positions of that
// start, because the writes since then hide what was lost before.
func (c *Checker) begin(earlier []start, ticks []tick) {
	c.mu.Lock()
	c.starts = earlier
	c.mu.Unlock()
	if len(c.disks.Map().Targets()) > 1 {
		c.current, c.known = start{Positions: c.disks.positions(), Ticks: ticks, Incarnation: uint32(c.disks.Epoch())}, append(c.uncheckedPeers(), c.disks.Self)
		c.addPeers()
	}
}

// addPeers adds the targets that are new in the map. A restored node does not know those that joined after the snapshot.
func (c *Checker) addPeers() {
	now := c.current
	for _, n := range c.disks.Map().Targets() {
		if c.known != nil && !slices.Contains(c.known, n.ID) {
			now.Peers, c.known = append(now.Peers, n.ID), append(c.known, n.ID)
		}
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	if len(now.Peers) > 0 {
		c.starts = append(c.starts, now)
	}
}

// checkReachable also waits for the peers that have yet to check against this target. It could otherwise backfill from
// a restored peer, and drop the only copies of the writes that the peer has lost. It adds to the disks that have
// gone back, or reports that any of them may have.
func (c *Checker) checkReachable(ctx context.Context, some []ais.MountpathID) (lost bool, _ []ais.MountpathID) {
	peers := c.uncheckedPeers()
	for end := time.Now().Add(patience); len(peers) > 0 && time.Now().Before(end); {
		results := c.ask(ctx, peers)
		if slices.ContainsFunc(results, func(r result) bool { return r.lost }) {
			return true, nil
		}
		peers = nil
		for _, r := range results {
			some = append(some, r.rewound...)
			if r.behind {
				peers = append(peers, r.peer)
			}
		}
		if len(peers) > 0 && !flow.Pause(ctx, retrySoon, nil) {
			break
		}
	}
	slices.Sort(some)
	return false, slices.Compact(some)
}

// Run checks against the peers that Check could not reach, and keeps the ledger, until ctx ends. It calls serve once,
// when the target may answer requests. If a peer proves a loss, it returns an Error.
func (c *Checker) Run(ctx context.Context, serve func()) error {
	ctx, cancel := context.WithCancel(ctx)
	var saving sync.WaitGroup
	defer saving.Wait()
	defer cancel()
	saving.Go(func() { c.keepLedger(ctx) })
	saving.Go(func() { c.ticker.run(ctx) })
	c.recordDoubts(ctx) // at once: the target runs, and a silent peer delays the next round
	var leased time.Time
	for {
		if leased.IsZero() && c.Lease() == nil {
			leased = time.Now()
			c.addPeers()
			c.current, c.known = start{}, nil
		}
		peers := c.uncheckedPeers()
		results := c.ask(ctx, peers)
		if slices.ContainsFunc(results, func(r result) bool { return r.lost || len(r.rewound) > 0 }) {
			c.ledger.Store(nil)
			return Error{DisksOnly: true}
		}
		c.recordDoubts(ctx)
		left := len(c.uncheckedPeers())
		if left != len(peers) {
			c.saveUnchecked()
		}
		if !c.Serving() && ctx.Err() == nil && !slices.ContainsFunc(results, func(r result) bool { return r.holdsStart(c.disks.Map(), leased) }) {
			c.servingSince = c.disks.Map().Version()
			serve()
			c.serving.Store(true)
		}
		wait := retrySoon
		if c.Serving() && (left > 0 || !leased.IsZero()) {
			wait = retryLate
		}
		if left+len(c.doubts) == 0 && !leased.IsZero() {
			<-ctx.Done()
		}
		if !flow.Pause(ctx, wait, c.called) {
			return nil
		}
	}
}

// result is the outcome of one attempt to check against a peer.
type result struct {
	peer      ais.NodeID
	reachable bool
	done      bool
	lost      bool
	rewound   []ais.MountpathID
	behind    bool // the peer has yet to check against this target
}

// holdsStart reports whether the target must not serve yet. leased is when it first had a lease, before this attempt.
// Without a lease it serves no client anyway, and the peers may be starting too.
func (r result) holdsStart(m *cmap.Map, leased time.Time) bool {
	if n, ok := m.Node(r.peer); r.done || !ok || n.State != cmap.Alive && !r.reachable {
		return false
	}
	return leased.IsZero() || r.reachable && time.Since(leased) < patience
}

func (c *Checker) ask(ctx context.Context, peers []ais.NodeID) []result {
	results := make([]result, len(peers))
	flow.All(flow.Unlimited, peers, func(i int, id ais.NodeID) {
		if results[i] = c.askPeer(ctx, id); results[i].done {
			c.finish(id)
		}
	})
	return results
}

func (c *Checker) askPeer(ctx context.Context, id ais.NodeID) result {
	if _, ok := c.disks.Map().Node(id); !ok {
		return result{peer: id, done: true}
	}
	s, err := call(ctx, statusCall, c.Network, id, rpc.None{}, statusTimeout)
	if err != nil {
		return result{peer: id, done: ais.IsKind(err, ais.NotFound)} // an older release has no such route
	}
	r := result{peer: id, reachable: true, behind: s.Unchecked}
	since, unchecked := c.startFor(id)
	if r.done = !unchecked; r.done || s.Opening {
		return r
	}
	earlier := slices.DeleteFunc(s.Ticks, func(t tick) bool { return uint32(t.Epoch) >= since.Incarnation })
	r.rewound = rewound(since.Ticks, earlier)
	if r.lost, err = (comparison{c, id, since.Positions}).run(ctx); err != nil {
		c.Log.Debug("cannot check the disks against a peer yet", "peer", id, "err", err)
	}
	r.done = err == nil && !r.lost
	return r
}

func (c *Checker) uncheckedPeers() (all []ais.NodeID) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, s := range c.starts {
		all = append(all, s.Peers...)
	}
	return all
}

func (c *Checker) startFor(id ais.NodeID) (_ start, unchecked bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, s := range c.starts {
		if slices.Contains(s.Peers, id) {
			return s, true
		}
	}
	return start{}, false
}

func (c *Checker) finish(id ais.NodeID) {
	c.mu.Lock()
	defer c.mu.Unlock()
	var left []start
	for _, s := range c.starts {
		if s.Peers = slices.DeleteFunc(slices.Clone(s.Peers), func(p ais.NodeID) bool { return p == id }); len(s.Peers) > 0 {
			left = append(left, s)
		}
	}
	c.starts = left
}

func (c *Checker) saveUnchecked() {
	c.mu.Lock()
	f := uncheckedFile{c.starts}
	c.mu.Unlock()
	var err error
	if len(f.Starts) > 0 {
		err = writeFile(c.FS, c.path(uncheckedBase), &f)
	} else {
		err = c.FS.Remove(c.path(uncheckedBase))
	}
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		c.Log.Warn("cannot save the list of peers that were unreachable at the start", "err", err)
	}
}

// keepLedger updates and saves the ledger, for the last time when ctx ends.
func (c *Checker) keepLedger(ctx context.Context) {
	l, failing := c.ledger.Load(), false
	for wait, running := saveMin, true; running && l != nil; {
		running = flow.Pause(ctx, wait, nil)
		began := time.Now()
		var f *ledgerFile
		_ = l.with(context.WithoutCancel(ctx), true, func() { // fails only if its context ends
			l.unsaved = l.unsaved || failing
			f = l.changes()
		})
		if wait = min(max(saveShare*time.Since(began), saveMin), saveMax); f == nil {
			continue
		}
		err := writeFile(c.FS, c.path(ledgerBase), f)
		if err != nil && !failing {
			c.Log.Warn("cannot save which writes the peers have confirmed", "err", err)
		}
		failing = err != nil
	}
}
