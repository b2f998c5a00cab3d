package health

import (
	"context"
	"log/slog"
	"slices"
	"sync"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/disk"
	"github.com/ais/ais/internal/flow"
)

// Disk is a disk as the checker finds it.
type Disk struct {
	ID    ais.MountpathID
	Dir   string // where probes write a small file
	State State
	// Verify says why what lies at Dir is not this disk; nil if it is. It may hang with the disk.
	Verify func() error
	// Traffic counts what is done on the disk. Another value than before says that the disk was opened anew.
	Traffic *disk.Traffic
	// Activity is zero if the kernel does not count it.
	Activity disk.Activity
	// OldestCall identifies the oldest operation that the disk has not finished. It is 0 if there is none.
	OldestCall int64
	// Buffered: direct I/O does not work.
	Buffered bool
	// Opening: it is Paused until its store has opened. Advancing: that makes progress.
	Opening, Advancing bool
	// Returns: it is Faulty, and is to be enabled when it does well again, whatever Config.AutoEnable says.
	Returns bool
}

// Disks are those that the checker looks after.
type Disks interface {
	// List gives all there are. It must not wait for a disk.
	List() []Disk
	// Disable takes one out of service. It must not wait for the disk, which may hang.
	Disable(id ais.MountpathID, reason error)
	// Enable takes one into service again. It may take long; ctx ends it.
	Enable(ctx context.Context, id ais.MountpathID) error
}

// Options makes a Checker.
type Options struct {
	Disks  Disks
	FS     disk.FS
	Config func() Config // the newest settings
	Clock  func() ais.Instant
	Log    *slog.Logger
	// OldestIndexCall is Disk.OldestCall for the indexes that are not on their disks. May be nil.
	OldestIndexCall func() int64
	// Probed gets the result of each probe. May be nil.
	Probed func(id ais.MountpathID, r Result)
	// Events gets each verdict, after it was carried out or, if it is to enable a disk, begun. May be nil.
	Events func(Verdict)
	// Pause is Disks.Disable for a disk that is then listed as Paused. It may be nil if Config.OutAfter is 0.
	Pause func(id ais.MountpathID, reason error)
	// Stopped gets Judge.Stopped and Judge.Frozen at each step. May be nil.
	Stopped func(stopped, frozen bool)
	// Well gets Judge.Well for each disk at each step. May be nil.
	Well func(id ais.MountpathID, well bool)
	// Asleep is called when a disk has had its last probe, and so is still spinning. It must not block. May be nil.
	Asleep func()
}

// Checker probes disks, and does what its judge says.
type Checker struct {
	opt     Options
	judge   *Judge
	ended   chan ended
	probing map[ais.MountpathID]*probeRun // a goroutine is in a probe of it, and may hang
	raising map[ais.MountpathID]bool      // a goroutine enables it
	raised  chan ais.MountpathID
	wakes   chan chan Wakefulness
	listed  []Disk // at the last step

	indexHung bool // at the last step
}

type ended struct {
	id     ais.MountpathID
	result Result
}

// stepEvery is how often the judge is asked.
const stepEvery = 250 * time.Millisecond

// New makes a Checker; Run starts it.
func New(o Options) *Checker {
	return &Checker{opt: o, judge: NewJudge(o.Config()), ended: make(chan ended), raised: make(chan ais.MountpathID),
		wakes: make(chan chan Wakefulness), probing: map[ais.MountpathID]*probeRun{}, raising: map[ais.MountpathID]bool{}}
}

// Run looks after the disks until ctx ends. Of its goroutines only probes that hang then are left behind: they end
// when the kernel lets go of them.
func (c *Checker) Run(ctx context.Context) error {
	var raising sync.WaitGroup
	defer raising.Wait()
	over := make(chan struct{})
	defer close(over)
	defer c.awaitProbes()
	for {
		select {
		case <-ctx.Done():
			return nil
		case e := <-c.ended:
			delete(c.probing, e.id)
			if c.judge.Probed(c.opt.Clock(), e.id, e.result) && e.result.Fault != disk.NoFault {
				c.opt.Log.Warn("mountpath probe failed", "id", e.id, "err", e.result.Err)
			}
			if c.opt.Probed != nil {
				c.opt.Probed(e.id, e.result)
			}
		case id := <-c.raised:
			delete(c.raising, id)
			continue
		case answer := <-c.wakes:
			answer <- c.judge.Wake(c.opt.Clock())
		case <-flow.Tick(c.stepPeriod()):
		}
		c.step(ctx, &raising, over)
	}
}

// Wake is Judge.Wake. It waits for Run, but for no disk.
func (c *Checker) Wake(ctx context.Context) (Wakefulness, error) {
	answer := make(chan Wakefulness, 1)
	select {
	case c.wakes <- answer:
		return <-answer, nil
	case <-ctx.Done():
		return Waking, ais.Errorf(ais.Unavailable, "wake the disks: %w", context.Cause(ctx))
	}
}

// stepPeriod is longer while all disks serve and none has been needed for a while, so that an idle node wakes less often.
// No probe is later for it.
func (c *Checker) stepPeriod() time.Duration {
	busy := func(p *patient) bool {
		probeNear := p.rest.phase != asleep && time.Duration(c.judge.stepped-p.ended) >= c.judge.cfg.Probe-2*stepEvery
		return probeNear || p.state != Serving || p.probing || p.failures > 0 || time.Duration(c.judge.stepped-p.work.used) < idleAfter
	}
	if len(c.judge.patients) == 0 || slices.ContainsFunc(c.judge.patients, busy) {
		return stepEvery
	}
	return 2 * stepEvery
}

// idleAfter is how long a disk must have moved no data for that.
const idleAfter = 20 * time.Second

// lastPatience is how long Run waits for the last probes.
const lastPatience = 2 * time.Second

func (c *Checker) awaitProbes() {
	patience := time.NewTimer(lastPatience)
	defer patience.Stop()
	for len(c.probing) > 0 {
		select {
		case e := <-c.ended:
			delete(c.probing, e.id)
		case <-patience.C:
			return
		}
	}
}

// noteReturns tells the judge of disks that failed and returned between two steps. It would hold the old fault against them.
func (c *Checker) noteReturns(now ais.Instant, disks []Disk) {
	for _, old := range c.listed {
		reopened := slices.ContainsFunc(disks, func(d Disk) bool { return d.ID == old.ID && d.Traffic != old.Traffic })
		if reopened && old.State == Serving {
			c.judge.find(old.ID).enter(now, Faulty)
		}
	}
	c.listed = slices.Clone(disks)
}

func (c *Checker) step(ctx context.Context, raising *sync.WaitGroup, over <-chan struct{}) {
	now, disks := c.opt.Clock(), c.opt.Disks.List()
	c.judge.Configure(c.opt.Config())
	states := make(map[ais.MountpathID]State, len(disks))
	for _, d := range disks {
		states[d.ID] = d.State
	}
	c.noteReturns(now, disks)
	c.judge.Follow(now, states)
	for _, d := range disks {
		if d.Traffic != nil {
			c.judge.Worked(now, d.ID, d.Traffic.Work())
		}
		c.judge.Counted(now, d.ID, d.Activity)
		c.judge.Pending(now, d.ID, d.OldestCall)
		if c.opt.Well != nil {
			c.opt.Well(d.ID, c.judge.Well(d.ID))
		}
		c.judge.Expects(d.ID, d.Returns)
		c.judge.Opens(now, d.ID, d.Opening, d.Advancing)
		if run := c.probing[d.ID]; run != nil && run.advanced() {
			c.judge.Advanced(now, d.ID)
		}
	}
	if c.opt.OldestIndexCall != nil {
		c.judge.IndexPending(now, c.opt.OldestIndexCall())
	}
	naps := c.judge.naps
	for _, v := range c.judge.Step(now) {
		c.carryOut(ctx, raising, v)
	}
	if c.opt.Asleep != nil && c.judge.naps > naps {
		c.opt.Asleep()
	}
	c.logIndexDevice(now)
	if c.opt.Stopped != nil {
		c.opt.Stopped(c.judge.Stopped(now), c.judge.Frozen(now))
	}
	for _, id := range c.judge.Probes(now) {
		if c.probing[id] != nil {
			continue // of a disk that was forgotten while it hung: it hangs still
		}
		run := &probeRun{}
		c.probing[id] = run
		d := c.listedAs(id)
		go func() {
			e := ended{id, run.run(c.opt.FS, d)}
			select {
			case c.ended <- e:
			case <-over:
			}
		}()
	}
}

func (c *Checker) logIndexDevice(now ais.Instant) {
	hangs := c.judge.index.hangs(now)
	switch {
	case hangs && !c.indexHung:
		c.opt.Log.Error("the index device hangs: repair it, or unmount it and restart the node without index-dir")
	case !hangs && c.indexHung:
		c.opt.Log.Info("the index device responds again")
	}
	c.indexHung = hangs
}

func (c *Checker) listedAs(id ais.MountpathID) Disk {
	return c.listed[slices.IndexFunc(c.listed, func(d Disk) bool { return d.ID == id })]
}

func (c *Checker) carryOut(ctx context.Context, raising *sync.WaitGroup, v Verdict) {
	log := c.opt.Log.With("id", v.Disk, "dir", c.listedAs(v.Disk).Dir, "reason", v.Reason)
	switch v.Action {
	case Disable:
		log.Error("mountpath disabled")
		c.opt.Disks.Disable(v.Disk, v.Reason)
	case Pause:
		log.Error("mountpath paused: other disks stand in until it responds")
		c.opt.Pause(v.Disk, v.Reason)
	case Slow:
		log.Warn("mountpath is slow")
	case Normal:
		log.Info("mountpath is no longer slow")
	case Recovered:
		log.Warn("a disabled mountpath passes its probes again: enable it if you trust the disk")
	case Enable:
		if c.raising[v.Disk] {
			return
		}
		c.raising[v.Disk] = true
		raising.Go(func() {
			if err := c.opt.Disks.Enable(ctx, v.Disk); err != nil {
				log.Error("cannot enable a mountpath that passes its probes again", "err", err)
			} else {
				log.Warn("mountpath enabled")
			}
			select {
			case c.raised <- v.Disk:
			case <-ctx.Done():
			}
		})
	}
	if c.opt.Events != nil {
		c.opt.Events(v)
	}
}
