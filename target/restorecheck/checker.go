package restorecheck

import (
	"context"
	"log/slog"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/cmap/invariant"
	"github.com/ais/ais/internal/disk"
	"github.com/ais/ais/internal/flow"
	"github.com/ais/ais/internal/rpc"
)

const (
	patience  = 5 * time.Second       // for a peer that is reachable, but not ready to be compared
	retrySoon = 20 * time.Millisecond // while the start waits
	retryLate = time.Second

	notServing = ^ais.MapVersion(0)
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

	// Any goroutine may use these. No lock is held while another is taken.
	ticks     tickBook
	backlog   backlog
	doubts    doubtQueue
	awaited   awaitedList
	responder atomic.Pointer[responder] // nil while the target's records are no evidence
	checked   atomic.Bool
	recorded  atomic.Bool // Run has tried once to record the doubts of Check
	serving   atomic.Bool
	called    chan struct{} // an unchecked peer has shown that it is reachable

	// Check and Run set these, while no visit is under way.
	disks        *Disks
	ledger       *ledger
	ticker       *ticker
	servingSince ais.MapVersion
}

// NewChecker returns a Checker that tells its peers that the target is still opening.
func NewChecker(cfg Config) *Checker {
	return &Checker{
		Config:       cfg,
		ticks:        tickBook{nodes: map[ais.NodeID][]tick{}},
		called:       make(chan struct{}, 1),
		servingSince: notServing,
	}
}

// Check compares the disks of a target that does not run yet with all reachable peers. It calls record if they have
// gone back in time, or if restored says so already. record gets the disks, or nil for all.
func (c *Checker) Check(ctx context.Context, d *Disks, restored bool, record func(context.Context, []ais.MountpathID) error) error {
	ticks := c.load(d)
	answers := &responder{disks: d, ledger: c.ledger, index: c.Index}
	found := finding{all: restored}
	if !restored {
		c.notePositions(ticks)
		c.responder.Store(answers) // peers that start at the same time need each other's answers
		found = found.and(checkTicks(ticks, c.ticks.own()))
		found = found.and(finding{disks: d.Rewound()})
		found = found.and(c.checkReachable(ctx))
	}
	c.checked.Store(true)
	if found.empty() {
		c.saveBacklog()
		return nil
	}

	c.responder.Store(nil)
	if err := record(ctx, found.disks); err != nil {
		return err
	}
	// The finding is durable, so its evidence can go. The next start would otherwise repeat it.
	c.backlog.forget(found)
	c.responder.Store(answers)
	c.saveBacklog()
	c.ticker.tick()
	return nil
}

// load reads what the node remembers, and returns the ticks that its disks have now.
func (c *Checker) load(d *Disks) []tick {
	c.disks = d

	var confirmed ledgerFile
	c.file(ledgerBase).load(&confirmed)
	c.ledger = newLedger(d, confirmed)

	var book ticksFile
	c.file(ticksBase).load(&book)
	c.ticks.load(d.Self, book)
	own, remembered := readTicks(d.Mountpaths()...)
	c.ticks.note(d.Self, remembered...) // the node's directory may have gone back with a disk
	c.ticker = newTicker(&c.Config, d, &c.ticks, &c.backlog)
	return own
}

// notePositions puts all other targets in the backlog, before any write moves a position.
func (c *Checker) notePositions(ticks []tick) {
	var earlier uncheckedFile
	c.file(uncheckedBase).load(&earlier)
	var current *start
	if len(c.disks.Map().Targets()) > 1 {
		current = &start{Positions: c.disks.positions(), Ticks: ticks, Incarnation: uint32(c.disks.Epoch())}
	}
	c.backlog.begin(c.disks.Self, earlier.Starts, current)
	c.backlog.addTargets(c.disks.Map())
}

func (c *Checker) saveBacklog() { c.backlog.save(c.file(uncheckedBase)) }

// checkReachable visits every peer once, and then waits for those that have yet to check against this target. It could
// otherwise backfill from a restored peer, and drop the only copies of the writes that the peer has lost.
func (c *Checker) checkReachable(ctx context.Context) (found finding) {
	peers := c.backlog.peers()
	if len(peers) == 0 {
		return found
	}
	began := time.Now()
	for time.Since(began) < patience {
		visits, more := c.visitAll(ctx, peers)
		found = found.and(more)
		if found.all {
			return found
		}
		peers = nil
		for _, v := range visits {
			if v.peerUnchecked {
				peers = append(peers, v.peer)
			}
		}
		if len(peers) == 0 || !flow.Pause(ctx, retrySoon, nil) {
			break
		}
	}
	took := time.Since(began).Round(time.Millisecond)
	c.Log.Info("checked the disks against the other targets", "postponed", len(c.backlog.peers()), "took", took)
	return found
}

// Run checks against the peers that Check could not reach, and has positions remembered, until ctx ends. It calls serve
// once, when the target may answer requests. If a peer proves a loss, it returns an Error.
func (c *Checker) Run(ctx context.Context, serve func()) error {
	ctx, cancel := context.WithCancel(ctx)
	var remembering sync.WaitGroup
	defer remembering.Wait()
	defer cancel()
	remembering.Go(func() { c.ledger.run(ctx, c.file(ledgerBase)) })
	remembering.Go(func() { c.ticker.run(ctx, c.file(ticksBase)) })

	c.recordDoubts(ctx) // at once: the target runs, and a silent peer delays the next round
	c.recorded.Store(true)
	if err := c.checkBacklog(ctx, serve); err != nil {
		return err
	}
	<-ctx.Done()
	return nil
}

// checkBacklog visits the remaining peers in rounds, until no peer or doubt is left or ctx ends.
func (c *Checker) checkBacklog(ctx context.Context, serve func()) error {
	var leased time.Time // set before a round, so that each peer gets a visit under the lease
	for {
		if leased.IsZero() && c.Lease() == nil {
			leased = time.Now()
			c.backlog.complete(c.disks.Map())
		}
		visits, found := c.visitAll(ctx, c.backlog.peers())
		if !found.empty() {
			c.responder.Store(nil)
			return Error{DisksOnly: true}
		}
		c.recordDoubts(ctx)
		c.saveBacklog()
		if ctx.Err() != nil {
			return nil
		}

		now := phaseSince(leased)
		if !c.Serving() && mayServe(visits, c.disks.Map(), now) {
			c.servingSince = c.disks.Map().Version()
			serve()
			c.serving.Store(true)
		}

		noPeerLeft := len(c.backlog.peers()) == 0
		wait := retryLate
		switch {
		case !c.Serving():
			wait = retrySoon
		case noPeerLeft && now == unleased: // the lease may bring further peers
			wait = retrySoon
		case noPeerLeft && c.doubts.empty():
			return nil
		}
		if !flow.Pause(ctx, wait, c.called) {
			return nil
		}
	}
}

// Checked reports whether Check has finished its comparisons.
func (c *Checker) Checked() bool { return c.checked.Load() }

// Trusted reports whether the target has withdrawn what Check has disproved, and no loss has been found since.
func (c *Checker) Trusted() bool { return c.recorded.Load() && c.responder.Load() != nil }

// Serving reports whether Run has let the target serve.
func (c *Checker) Serving() bool { return c.serving.Load() }

// Overclaims reports whether the target may have to give up a claim under the present map. That map must not settle yet,
// because a peer that it has displaced would drop the only copy of a record.
func (c *Checker) Overclaims() bool {
	for _, peer := range c.backlog.peers() {
		m := c.disks.Map()
		if a, awaits := c.awaited.from(peer); awaits && a.asked != m.Version() && alive(m, peer) {
			return true
		}
	}
	return !c.doubts.empty() // last: a visit queues its doubts before it takes the peer from the backlog
}

// OverclaimsTo is Overclaims for one slot and peer. The peer must not take the lack of a record here as proof that it
// was never acknowledged: it may have fallen out of sync since it was last asked, and would drop the only copy.
// A doubt that cannot be recorded does not count, because the slot must stay in service.
func (c *Checker) OverclaimsTo(peer ais.NodeID, slot ais.Slot) bool {
	a, awaits := c.awaited.from(peer)
	if _, unchecked := c.backlog.startFor(peer); awaits && unchecked && a.asked != c.disks.Map().Version() {
		if slices.ContainsFunc(a.questions, func(q question) bool { return q.At.Key.Slot == slot }) {
			return true
		}
	}
	return slices.ContainsFunc(c.doubts.untried(), func(d Doubt) bool { return d.Slot == slot }) // last, as above
}

// BeforeMap must be called before the target applies a map. It reads no index.
func (c *Checker) BeforeMap(next *cmap.Map) {
	if r := c.responder.Load(); r != nil {
		r.ledger.beforeMap(next)
	}
}

// WentBack reports whether a mountpath that returns to the running target has an older tick than when it left.
func (c *Checker) WentBack(p Mountpath) bool {
	returned, _ := readTicks(p)
	if checkTicks(returned, c.ticks.own()).empty() {
		return false
	}
	c.Log.Warn("the disks may lack acknowledged writes: a mountpath has returned in an earlier state", "mountpath", p.Dir)
	invariant.Mark(c.Log, invariant.Event{Step: invariant.RestoreFound})
	return true
}

// Returned gives a mountpath that serves again a new tick. Any finding about it must be durable by now: the next start
// would repeat that, and outdate the disk after its repair.
func (c *Checker) Returned() {
	if c.responder.Load() != nil { // else the old ticks are the evidence of a finding that is not recorded
		c.ticker.tick()
	}
}
