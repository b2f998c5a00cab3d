package target

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/mountpath"
	"github.com/ais/ais/replica"
	"github.com/ais/ais/volume"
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
	// SetGone reports whether a coded set can never be read again. If it is nil, unreadable shards delay Open.
	SetGone func(context.Context, ais.SetID) bool
	// Lease is nil while this target may answer; asked when an answer is ready. LeaseMost is the longest that
	// any lease of the cluster may last.
	Lease     func() error
	LeaseMost func() time.Duration
	// Clock goes on while the machine sleeps.
	Clock func() ais.Instant
	// Accuse reports a target that does not answer a write. It must not block.
	Accuse func(ais.NodeID)
	// Behind asks for a newer map than this target has. It must not block.
	Behind func(ais.MapVersion)
	// Shards reads what is packed; nil: nothing is. Hot is as in volume.Options.
	Shards volume.Shards
	Hot    func(ais.BucketID, ais.SetID) bool
	// Vacant reports whether nothing but what the stores keep lies on a mountpath that is to go. Nil: nothing else ever does.
	Vacant func(ais.MountpathID) bool
	// Reborn says that the target has begun a new life within the process, for it has lost something: the map must have
	// it before anybody writes here again. Bereft says that it has no disk left. Neither must block.
	Reborn func(ais.Epoch)
	Bereft func(error)
	// Filling says how copies are filled, and whether now.
	Filling func() Filling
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

	few []ais.Slot // the only slots there are, in a test of many maps; nil: all
}

// Target holds the objects of one machine, and its part of the copies of a cluster. Open recovers it, Run serves
// until its context ends. It is safe for concurrent use.
type Target struct {
	memos [4]atomic.Pointer[cmap.Memo] // see placement

	opt    Options
	clock  *volume.Clock
	ground atomic.Pointer[ground]
	config atomic.Pointer[volume.Config]
	writes writeCount
	small  sync.Pool // *[]byte of InlineMax+1 bytes: bodies on their way in
	tiny   sync.Pool // *[]byte of tinyBody bytes

	stepBuffers stepBuffers

	// placedBy is the last map of giveUp. No mark of a further local replica may claim more than it allows.
	placedBy atomic.Pointer[cmap.Map]
	narrowed bool // the marks agree with it; guarded by applying

	life         context.Context // of what no caller ends
	stores       context.Context // of the stores, once they run
	arranging    turn            // one change of the mountpaths at a time
	arrangedAt   ais.MapVersion  // the last map under which slots changed mountpaths; guarded by arranging
	turning      turn            // held while slots are turned over to other mountpaths; taken after arranging
	switching    sync.RWMutex    // held for writing while slots change their mountpaths; by who reads several together
	unborn       atomic.Bool     // the map does not know this life of the target yet, and something was lost before it
	regained     regained        // of slots that were brought together: what no record says
	resilver     resilvering
	begun        atomic.Bool // what was to be given up at the start is
	applying     turn        // one map at a time
	cluster      atomic.Pointer[cmap.Map]
	slots        *slotTable
	scope        []ais.Slot    // all of them
	marks        atomic.Uint64 // counts the changes of marks
	classesKnown atomic.Int64  // the most copies of a bucket when this target looked last
	news         news          // a newer map, or whatever somebody may wait for

	seal      sealing
	untaken   untaken
	flights   flights
	fills     filling
	packs     packing
	answers   answers
	full      fullReplicas
	stuck     chan *write // writes whose clients do not wait any more
	resends   resendCount
	survey    slotSurvey
	hurts     chan hurt
	inspected inspecting
	steady    stables
	homedNow  atomic.Pointer[homed]
	spokenNow atomic.Pointer[spoken]
}

// shardsAgain is how long a store waits before it asks again for shards that it needs to be opened.
const shardsAgain = time.Second

// mount is one mountpath with its store. The store is nil while it is being opened anew, and where
// the mountpath is out of service.
type mount struct {
	path  *mountpath.Path
	store atomic.Pointer[volume.Store]
	stop  context.CancelFunc // ends the store; nil before it runs
	ended chan struct{}      // closed when the store has ended
}

// Open opens the stores of all mountpaths that are there, side by side. One that cannot be opened is
// disabled if another can serve; its names are Unavailable then.
func Open(ctx context.Context, opt Options) (*Target, error) {
	if opt.Now == nil {
		opt.Now = time.Now
	}
	t := &Target{opt: opt, life: context.WithoutCancel(ctx), slots: &slotTable{}, stuck: make(chan *write, stuckMax), hurts: make(chan hurt, hurtsMax),
		applying: make(turn, 1), arranging: make(turn, 1), turning: make(turn, 1),
		clock: volume.NewClock(opt.Disks.Target(), opt.Disks.Epoch(), uint16(opt.Map.Generation()), uint64(opt.Map.Version()))}
	t.scope = opt.few
	if t.scope == nil {
		t.scope = make([]ais.Slot, ais.Slots)
		for i := range t.scope {
			t.scope[i] = ais.Slot(i)
		}
	}
	t.cluster.Store(opt.Map)
	t.marks.Store(1)
	if t.arrangedAt = opt.Disks.Arrangement().Mirrored; t.arrangedAt == 0 {
		t.arrangedAt = t.clock.Moment()
	}
	t.news.init()
	t.seal.init(opt.Clock(), opt.Map)
	t.fills.init()
	t.steady.init()
	t.survey.turn = make(chan struct{}, 1)
	t.writes.open = make(map[ais.BucketID]int)
	t.writes.left = sync.NewCond(&t.writes.mu)
	t.config.Store(&opt.Volume)
	t.classesKnown.Store(int64(t.copiesMost()))
	paths := opt.Disks.Paths()
	mounts := make([]*mount, len(paths))
	errs := make([]error, len(paths))
	var wg sync.WaitGroup
	for i, p := range paths {
		mounts[i] = &mount{path: p, ended: make(chan struct{})}
		if p.Err() != nil {
			continue
		}
		wg.Go(func() { _, errs[i] = t.openStore(ctx, mounts[i], false) })
	}
	wg.Wait()
	t.ground.Store(newGround(opt.Disks.Arrangement(), mounts, nil))
	serving := 0
	for i, m := range mounts {
		if errs[i] != nil {
			m.path.Disable(errs[i])
			opt.Logger.Error("mountpath is out of service", "mountpath", m.path.Dir, "err", errs[i])
		}
		if m.store.Load() != nil {
			serving++
		}
	}
	if serving == 0 {
		for i := range errs {
			if errs[i] != nil {
				return nil, fmt.Errorf("no mountpath can be opened: %s: %w", paths[i].Dir, errs[i])
			}
		}
		return nil, ais.Errorf(ais.Unavailable, "no mountpath is in service")
	}
	return t, nil
}

func (t *Target) openStore(ctx context.Context, m *mount, rebuild bool) (*volume.Store, error) {
	config := t.config.Load()
	// A store that is made now has lost whatever came to this target before; to a new target nothing did.
	madeAt := ais.MapVersion(0)
	if cluster := t.cluster.Load(); t.opt.Disks.Epoch() > 1 {
		madeAt = ais.MapVersion(replica.MomentOf(cluster.Generation(), cluster.Version()))
	}
	o := volume.Options{
		FS: m.path.FS, Dir: m.path.Data(), Cluster: t.opt.Disks.Cluster(), Target: t.opt.Disks.Target(), Mountpath: m.path.ID,
		Clock: t.clock, Slot: t.slotOf, Copies: func(b ais.BucketID) uint8 { return uint8(t.opt.Copies(b)) }, Config: *config,
		MapVersion: madeAt, Shards: t.opt.Shards, Hot: t.opt.Hot, Retains: t.retains, DeferShards: t.opt.SetGone != nil,
		CopiesAt: func(b ais.BucketID, v ais.MapVersion) uint8 { return uint8(t.opt.copiesAt(b, v)) },
		Logger:   t.opt.Logger, Rebuild: rebuild, Now: func() int64 { return t.opt.Now().UnixMilli() },
		Stores: func() int { return len(t.opt.Disks.Paths()) }, Memory: t.opt.Memory, Index: t.opt.Index,
		Events: func(e volume.Event) {
			switch e.Kind { // what was marked whole may be so no more
			case volume.EventDamage, volume.EventCorruptRead, volume.EventMissing, volume.EventPoisoned:
				t.marks.Add(1)
				t.news.tell()
			}
			if e.Kind == volume.EventCorruptRead && e.Name != "" {
				select {
				case t.hurts <- hurt{m, t.slotOf(e.Bucket, e.Name)}:
				default: // hurtsMax
				}
			}
			if t.opt.Events != nil {
				t.opt.Events(m.path.ID, e)
			}
		},
	}
	st, err := volume.Open(ctx, o)
	for t.opt.Shards != nil && ais.IsKind(err, ais.Unavailable) && ctx.Err() == nil {
		// What it has to replay lies in shards of nodes that may be starting, too.
		t.opt.Logger.Warn("mountpath is waiting for shards of coded sets", "mountpath", m.path.Dir, "err", err)
		t.pause(ctx, shardsAgain)
		st, err = volume.Open(ctx, o)
	}
	if err == nil {
		// Its disk may have been taken away meanwhile, with what there was to be read.
		if err = m.path.Verify(); err != nil {
			err = errors.Join(ais.Errorf(ais.Unavailable, "its identity: %w", err), st.Close())
		}
	}
	if err != nil {
		return nil, err
	}
	m.store.Store(st)
	t.marks.Add(1)
	// SetConfig tells those stores that are there: if it came in between, this one was not.
	if now := t.config.Load(); now != config {
		return st, st.SetConfig(*now)
	}
	return st, nil
}

// Run serves until ctx ends.
func (t *Target) Run(ctx context.Context) error {
	// The stores end last: what was stamped is still written.
	stores, stopStores := context.WithCancel(context.WithoutCancel(ctx))
	defer stopStores()
	t.arranging.Lock()
	t.stores = stores
	for _, m := range t.mounts() {
		if m.store.Load() != nil {
			t.launch(m)
		} else {
			close(m.ended)
		}
	}
	t.arranging.Unlock()
	t.begin(ctx)
	var wg sync.WaitGroup
	restored := t.ground.Load().restoredAt() != 0
	wg.Go(func() { t.runLostShards(ctx, restored) })
	for _, f := range []func(context.Context){t.runSeal, t.runAsking, t.runTakeover, t.runFill, t.runStables, t.runStuck, t.runPurge, t.runLosses, t.runResilver, t.runHeal, t.runMirrors, t.runFullDisks} {
		wg.Go(func() { f(ctx) })
	}
	wg.Wait()
	t.arranging.Lock() // whoever still changes something has done so
	defer t.arranging.Unlock()
	stopStores()
	for _, m := range t.mounts() {
		if m.path.Err() == nil { // a disk that hangs may do so for ever
			<-m.ended
		}
	}
	return nil
}

// launch runs the store of a mountpath until the target's stores end, or it is stopped. t.arranging is held.
func (t *Target) launch(m *mount) {
	var ctx context.Context
	ctx, m.stop = context.WithCancel(t.stores)
	st := m.store.Load()
	go func() {
		defer close(m.ended)
		t.runMount(ctx, m, st)
	}()
}

// runMount runs a store. Where its index broke it is opened anew with the index rebuilt from the
// volumes; where the disk itself failed the mountpath is disabled.
func (t *Target) runMount(ctx context.Context, m *mount, st *volume.Store) {
	defer m.stop()
	for {
		err := st.Run(ctx)
		m.store.Store(nil)
		t.marks.Add(1)
		if ctx.Err() != nil || m.path.Err() != nil { // it was to end, or was given up
			if err != nil && m.path.Err() == nil {
				t.opt.Logger.Error("cannot close a mountpath", "mountpath", m.path.Dir, "err", err)
			}
			return
		}
		if !volume.IsIndexError(err) {
			m.path.Disable(err)
			t.opt.Logger.Error("mountpath is out of service", "mountpath", m.path.Dir, "err", err)
			t.news.tell()
			return
		}
		t.opt.Logger.Warn("the index is corrupt and will be rebuilt", "mountpath", m.path.Dir, "err", err)
		if st, err = t.openStore(ctx, m, true); err != nil {
			m.path.Disable(err)
			t.opt.Logger.Error("mountpath is out of service", "mountpath", m.path.Dir, "err", err)
			t.news.tell()
			return
		}
		if m.path.Err() != nil { // it was taken out of service meanwhile
			m.abandon()
			continue
		}
		t.distrust(m)
		t.opt.Logger.Info("mountpath is back in service with a rebuilt index", "mountpath", m.path.Dir)
		t.news.tell()
	}
}

// distrust has the home take over its slots on a mountpath anew: what was under way when its store failed may be
// on some copies only.
func (t *Target) distrust(m *mount) {
	for slot := range ais.Slots {
		s := t.slots[slot].Load()
		if s == nil || !slices.Contains(t.heldOn(t.cluster.Load(), ais.Slot(slot)), m) {
			continue
		}
		s.mu.Lock()
		t.unready(s)
		s.mu.Unlock()
	}
}

// Changed gives a channel that is closed when something may be new: the map, Sealed, WholeUnder.
func (t *Target) Changed() <-chan struct{} { return t.news.next() }

// SetConfig changes the settings of all stores.
func (t *Target) SetConfig(c volume.Config) error {
	if err := c.Validate(); err != nil {
		return err
	}
	t.config.Store(&c)
	for _, m := range t.mounts() {
		if st := m.store.Load(); st != nil {
			if err := st.SetConfig(c); err != nil {
				return err
			}
		}
	}
	return nil
}

// Map is the map that this target goes by.
func (t *Target) Map() *cmap.Map { return t.cluster.Load() }

func (t *Target) slotOf(b ais.BucketID, name string) ais.Slot {
	return cmap.SlotOf(t.opt.Seed, b, name)
}

func (m *mount) serving() (*volume.Store, error) {
	if st := m.store.Load(); st != nil {
		return st, nil
	}
	if err := m.path.Err(); err != nil {
		return nil, err
	}
	return nil, ais.Errorf(ais.Unavailable, "mountpath %s is being opened", m.path.Dir)
}

// turn is a lock whose holder may wait for long.
type turn chan struct{}

func (t turn) Lock()   { t <- struct{}{} }
func (t turn) Unlock() { <-t }

// news is told to whoever waits: each time the channel is closed, and another takes its place.
type news struct {
	mu sync.Mutex
	ch chan struct{}
}

func (n *news) init() { n.ch = make(chan struct{}) }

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
