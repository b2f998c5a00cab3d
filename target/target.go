package target

import (
	"context"
	"sync"
	"sync/atomic"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/internal/flow"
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
	if err := opt.validate(); err != nil {
		return nil, err
	}
	if opt.Now == nil {
		opt.Now = time.Now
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
	t.liveness = liveness.New(t.ping, opt.Accuse, t.opt.SpinUp)
	t.survey.turn = make(chan struct{}, 1)
	t.writes.open = make(map[ais.BucketID]int)
	t.writes.left = sync.NewCond(&t.writes.mu)
	t.inUse.Store(uint32(countSet(t.classes())))
	t.opt.Peers = withSelf{opt.Peers, t}
	t.budget = opt.Budget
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
	t.backfill = backfillHost{t}.newRunner()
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
