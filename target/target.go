package target

import (
	"context"
	"log/slog"
	"sync"
	"sync/atomic"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/internal/flow"
	"github.com/ais/ais/mountpath"
	"github.com/ais/ais/mountpath/space"
	"github.com/ais/ais/mountpath/volume"
	"github.com/ais/ais/target/internal/backfill"
	"github.com/ais/ais/target/internal/diskset"
	"github.com/ais/ais/target/internal/liveness"
	"github.com/ais/ais/target/internal/neighbor"
	"github.com/ais/ais/target/internal/relink"
	"github.com/ais/ais/target/internal/slots"
	"github.com/ais/ais/target/pacing"
	"github.com/ais/ais/target/packing"
)

// Options makes a Target.
type Options struct {
	Self  ais.NodeID
	Disks *mountpath.Set
	// Seed is that of the cluster's slot hash.
	Seed uint64
	// Map is the newest cluster map known at the start.
	Map *cmap.Map
	// BucketOpen says whether a bucket takes writes: an error while it is being deleted, or after.
	BucketOpen func(ais.BucketID) error
	// Bucket gives a bucket as it is now: it may change while a body comes. Nil: it is as the request has it.
	Bucket func(ais.BucketID) (*ais.Bucket, bool)
	// AwaitThaw waits for the end of a bucket's Freeze. It may be nil if no bucket is ever frozen.
	AwaitThaw func(context.Context, *ais.Bucket) error
	// Buckets gives all of them.
	Buckets func() []*ais.Bucket
	// Copies is how many replicas hold every record of a bucket; asked while replaying, too.
	Copies func(ais.BucketID) int
	// Histories returns those of the buckets whose policy has changed. They must be at least as new as any map that is
	// passed to Apply. May be nil.
	Histories func() map[ais.BucketID]*ais.CopyHistory
	// PlainCounts returns a set with bit c for each copy count c of the buckets that have no history. It must be no
	// newer than a later result of Histories. If it is nil, the target visits all buckets each time instead.
	PlainCounts func() uint32
	Peers       Peers
	// Forward calls Commit on another target. If it is nil, an upload fails when its slot moves.
	Forward func(context.Context, ais.NodeID, *Received) (Committed, error)
	// BareLists is volume.Options.BareLists. May be nil.
	BareLists func() bool
	// CarryLists is volume.Options.CarryLists. May be nil.
	CarryLists func() bool
	// EarlyRelease reports whether a target that is short of space may drop former replicas before the map settles. May be nil.
	EarlyRelease func() bool
	// PagedLooks reports whether all targets answer a replica.Look for a page, and stores may drop single versions. May be nil.
	PagedLooks func() bool
	// SetGone reports whether a coded set can never be read again. If it is nil, unreadable shards of bare lists delay Open.
	// SetFreed, which is optional, reports whether the other targets have removed a set because they needed it no more.
	SetGone, SetFreed func(context.Context, ais.SetID) bool
	// SetsConfirmed is Shards.Hold for many sets. If it is nil, each is asked for alone.
	SetsConfirmed func(context.Context, []ais.SetID) []bool
	// Lease is nil while this target may answer; asked when an answer is ready. LeaseMost is the longest that
	// any lease of the cluster may last.
	Lease     func() error
	LeaseMost func() time.Duration
	// SpinUp is how much longer a replica may take for a write, because its disk may be asleep. Nil is 0.
	SpinUp func() time.Duration
	// Clock goes on while the machine sleeps.
	Clock func() ais.Instant
	// Accuse reports a target that does not answer a write. It must not block.
	Accuse func(ais.NodeID)
	// Shards reads what is packed; nil: nothing is. Hot is as in volume.Options.
	Shards volume.Shards
	Hot    func(ais.BucketID, ais.SetID) bool
	// Coded is volume.Options.Coded. May be nil.
	Coded func(ais.BucketID) bool
	// Coding returns how a body is erasure-coded as it arrives, or nil if it is replicated. May be nil.
	Coding func(bucket ais.BucketID, size int64) *volume.Coding
	// Receives reports whether this target takes a body for another home, and has it committed by Forward. May be nil.
	Receives func(bucket, name string, size int64) bool
	// AwaitRoom may delay or refuse a write before its body is read, and with size -1 before a replicated extent. May be nil.
	AwaitRoom func(ctx context.Context, bucket *ais.Bucket, size int64) error
	// Vacant reports whether nothing but what the stores keep lies on a mountpath that is to go. Nil: nothing else ever does.
	Vacant   func(ais.MountpathID) bool
	WentBack func(*mountpath.Path) bool // reports whether a mountpath returns in an earlier state than it left; may be nil
	Returned func()                     // is called when a mountpath has begun to serve in a running target; may be nil
	// Reopens is called each second for a mountpath whose store is slow to open, and with nil when an opening has ended.
	// A mountpath that was paused meanwhile then waits for Enable. It must not block, and may be nil.
	Reopens func(*mountpath.Path, *Reopening)
	// Overclaims reports whether the target may lack a last write that only a former replica has. May be nil.
	Overclaims func() bool
	// OverclaimsTo reports whether the target may lack a last write of a slot that a peer has. May be nil.
	OverclaimsTo func(peer ais.NodeID, slot ais.Slot) bool
	// Reborn says that the target has begun a new life within the process, for it has lost something: the map must have
	// it before anybody writes here again. Bereft says that it has no disk left. Neither must block.
	Reborn func(ais.Epoch)
	Bereft func(error)
	// Filling says how copies are filled, and whether now.
	Filling func() Filling
	// Budget paces the repairs of the whole node. If it is nil, the target has its own, with the limits of Filling.
	Budget *pacing.Budget
	// Resilvering says whether slots may move among the mountpaths; nil: they may.
	Resilvering func() bool
	Volume      volume.Config
	Logger      *slog.Logger
	// Memory and Index are as in volume.Options.
	Memory *volume.Memory
	Index  volume.IndexDevice
	// Events gets what happens in the stores; it must not block. May be nil.
	Events func(ais.MountpathID, volume.Event)
	// Now gives the wall clock, for display and for ages. Nil: time.Now.
	Now func() time.Time
	// Earliest and Latest bound the cluster time. Retentions end by the first, and writes are dated by the second. Nil: Now.
	Earliest, Latest func() time.Time

	few []ais.Slot // the only slots there are, in a test of many maps; nil: all
}

// Target holds the objects of one machine, and its part of the copies of a cluster. Open recovers it, Run serves
// until its context ends. It is safe for concurrent use.
type Target struct {
	opt    Options
	clock  *volume.Clock
	disks  *diskset.Set
	writes writeCount
	small  sync.Pool // *[]byte of InlineMax+1 bytes: bodies on their way in
	tiny   sync.Pool // *[]byte of tinyBody bytes

	life     context.Context // of what no caller ends
	begun    atomic.Bool     // what was to be given up at the start is
	applying chan struct{}   // holds an item while a map is applied, which may take long
	cluster  *slots.Maps
	slots    *slots.Table
	scope    []ais.Slot    // all of them
	inUse    atomic.Uint32 // the counts of copies when this target looked last
	news     news          // a newer map, or whatever somebody may wait for

	seal      *slots.Seal
	backfill  *backfill.Runner
	reads     firstReads
	walkedAt  atomic.Uint64 // the last map version under which this target was the source of a pre-copy
	budget    *pacing.Budget
	neighbors *neighbor.Client
	relinker  *relink.Relinker
	lost      lostEntries
	packer    *packing.Packer
	liveness  *liveness.Watch
	full      space.Replicas // the refusals for lack of space; node 0 stands for the further local copies
	stuck     chan *write    // writes whose clients do not wait any more
	resends   resendCount
	lookups   lookupCount
	survey    slotSurvey
	hurts     chan hurt
	inspected inspecting
	homedNow  atomic.Pointer[homed]
	spokenNow atomic.Pointer[spoken]
}

// shardsAgain is how long a store waits before it asks again for unreadable shards.
const shardsAgain = time.Second

// Open opens the stores of all mountpaths that are there, side by side. One that cannot be opened is
// disabled if another can serve; its names are Unavailable then.
func Open(ctx context.Context, opt Options) (*Target, error) {
	if opt.Now == nil {
		opt.Now = time.Now
	}
	if opt.Earliest == nil {
		opt.Earliest = opt.Now
	}
	if opt.Latest == nil {
		opt.Latest = opt.Now
	}
	t := &Target{opt: opt, life: context.WithoutCancel(ctx), stuck: make(chan *write, stuckMax), hurts: make(chan hurt, hurtsMax),
		applying: make(chan struct{}, 1),
		clock:    volume.NewClock(opt.Disks.Target(), opt.Disks.Epoch(), uint16(opt.Map.Generation()), uint64(opt.Map.Version()))}
	t.scope = opt.few
	if t.scope == nil {
		t.scope = make([]ais.Slot, ais.Slots)
		for i := range t.scope {
			t.scope[i] = ais.Slot(i)
		}
	}
	t.cluster = slots.NewMaps(opt.Self, opt.Map)
	t.news.ch = make(chan struct{})
	t.seal = slots.NewSeal(opt.Self, leaseTimes{&t.opt}, opt.Map)
	t.relinker = relink.New(opt.Self, relinkHost{t}, relinkHost{t}, opt.Logger)
	t.liveness = liveness.New(t.ping, opt.Accuse, t.spinUp)
	t.survey.turn = make(chan struct{}, 1)
	t.writes.open = make(map[ais.BucketID]int)
	t.writes.left = sync.NewCond(&t.writes.mu)
	t.inUse.Store(uint32(countSet(t.classes())))
	t.opt.Peers = withSelf{opt.Peers, t}
	t.budget = opt.Budget
	if t.budget == nil {
		t.budget = pacing.New(func() pacing.Limits { return opt.Filling().limits() })
	}
	t.neighbors = neighbor.NewClient(t.opt.Peers, t.budget)
	var err error
	if t.disks, err = (diskHost{t}).open(ctx); err != nil {
		return nil, err
	}
	t.slots = slots.New(slots.Options{
		Self: opt.Self, Scope: t.scope, Maps: t.cluster, Seal: t.seal, Clock: t.clock, Disks: t.disks,
		Buckets: bucketCounts{&t.opt, t.cluster}, Logger: opt.Logger,
	})
	t.packer = t.newPacker()
	t.backfill = backfillHost{t}.newRunner(opt.Peers)
	return t, nil
}

// Run serves until ctx ends.
func (t *Target) Run(ctx context.Context) error {
	// What was settled on others while this target was away is dropped before it serves or takes anything.
	t.applying <- struct{}{}
	defer t.disks.Start(ctx)() // the stores end last: what was stamped is still written
	t.begun.Store(true)
	<-t.applying
	t.news.tell()
	flow.All(flow.Unlimited, []func(context.Context){t.runSeal, t.runAsking, t.runTakeover, t.backfill.Run, t.runStables, t.runStuck, t.liveness.Run, t.runPurge, t.runHeal, t.runLostShards, t.runLostEntries, t.disks.Run}, func(_ int, f func(context.Context)) {
		f(ctx)
	})
	return nil
}

// Changed gives a channel that is closed when something may be new: the map, Sealed, WholeUnder.
func (t *Target) Changed() <-chan struct{} { return t.news.next() }

// SetConfig changes the settings of all stores.
func (t *Target) SetConfig(c volume.Config) error {
	if err := c.Validate(); err != nil {
		return err
	}
	return t.disks.SetConfig(c)
}

// Map is the map that this target goes by.
func (t *Target) Map() *cmap.Map { return t.cluster.Load() }

func (t *Target) slotOf(b ais.BucketID, name string) ais.Slot {
	return cmap.SlotOf(t.opt.Seed, b, name)
}

// news is told to whoever waits: each time the channel is closed, and another takes its place.
type news struct {
	mu sync.Mutex
	ch chan struct{}
}

// next gives a channel that is closed at the next news.
func (n *news) next() <-chan struct{} {
	n.mu.Lock()
	defer n.mu.Unlock()
	return n.ch
}

func (n *news) tell() {
	n.mu.Lock()
	defer n.mu.Unlock()
	close(n.ch)
	n.ch = make(chan struct{})
}
