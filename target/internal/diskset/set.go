package diskset

import (
	"context"
	"fmt"
	"iter"
	"log/slog"
	"sync"
	"sync/atomic"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/internal/program/flow"
	"github.com/ais/ais/mountpath"
	"github.com/ais/ais/target/internal/holding"
	"github.com/ais/ais/target/internal/pace"
	"github.com/ais/ais/volume"
)

// Buckets tells which copy counts the buckets have.
type Buckets interface {
	InUse() holding.Counts
	// Within returns the buckets that use no other counts between two maps.
	Within(counts holding.Counts, from, to ais.MapVersion) []ais.BucketID
	// Rewritten returns the counts to which buckets were converted after one settled map and up to another.
	Rewritten(after, upTo ais.MapVersion) holding.Counts
	// Converted returns the counts of the buckets that have ever been converted from or to one of some counts.
	Converted(counts holding.Counts) holding.Counts
	// CountOf returns the copy count whose replica set knows a record: its own, unless its bucket no longer uses that.
	CountOf(*volume.Item) int
	// Incomplete reports whether a store may lack keys of a count, or of any if it is 0, because shards are unreadable.
	Incomplete(st *volume.Store, copies int) bool
}

// Slots is the replication protocol, as far as a change of disks concerns it.
type Slots interface {
	// Freeze blocks the writes of those slots that become idle soon, until thaw is called.
	Freeze(ctx context.Context, slots []ais.Slot) (frozen []ais.Slot, thaw func())
	// Interrupt makes the home reconcile a slot before it serves it again.
	Interrupt(slot ais.Slot)
	// Heal replaces the records of a slot that a disk has found damaged, if any other disk or node has them.
	Heal(ctx context.Context, d *Disk, slot ais.Slot) error
	// Watermark returns the commit watermark of a slot if this target is its home.
	Watermark(lead *volume.Store, slot ais.Slot, copies int) ais.Stamp
}

// Options makes a Set. Reborn, Bereft, Vacant, WentBack and Resilvering are those of target.Options.
type Options struct {
	Self    ais.NodeID
	Paths   *mountpath.Set
	Map     *cmap.Map
	Clock   *volume.Clock
	Scope   []ais.Slot // all slots; fewer in tests
	Buckets Buckets
	Slots   Slots
	Config  volume.Config
	Logger  *slog.Logger
	Now     func() time.Time

	StoreOptions func(*Disk) volume.Options
	Placement    func(*cmap.Map) *cmap.Memo
	Throttle     func() (throttle *pace.Throttle, multiplier int)
	// Notify closes the channel that Changed returns.
	Notify  func()
	Changed func() <-chan struct{}

	Reborn      func(ais.Epoch)
	Bereft      func(error)
	Vacant      func(ais.MountpathID) bool
	WentBack    func(*mountpath.Path) bool
	Resilvering func() bool
}

// Set is the disks of a target. It is safe for concurrent use.
type Set struct {
	opt    Options
	config atomic.Pointer[volume.Config]
	stores context.Context // ends the stores; guarded by arranging

	arranging, writing turn
	reading            sync.RWMutex

	views
	life     atomic.Uint32             // the incarnation that the last loss began
	begun    atomic.Bool               // Start has written the claims
	untidy   atomic.Bool               // some slot may need a Step that no event will bring
	Revived  atomic.Bool               // records have come back into use, and may point into coded sets that were freed meanwhile
	standIns atomic.Bool               // a disk that stands in for an absent node may lack records
	doubted  atomic.Pointer[time.Time] // the last call of Doubt
	resilver resilver
}

// turn is a lock whose holder may wait for long.
type turn chan struct{}

func (t turn) Lock()   { t <- struct{}{} }
func (t turn) Unlock() { <-t }

// retryAfter is the pause before failed work is repeated.
const retryAfter = time.Second

// Open opens the stores of all mountpaths that are there. One that cannot be opened is disabled if another can serve.
func Open(ctx context.Context, opt Options) (*Set, error) {
	s := &Set{opt: opt, arranging: make(turn, 1), writing: make(turn, 1)}
	s.resilver.set = s
	s.config.Store(&opt.Config)
	paths := opt.Paths.Paths()
	disks, errs := make([]*Disk, len(paths)), make([]error, len(paths))
	flow.All(flow.Unlimited, paths, func(i int, p *mountpath.Path) {
		if disks[i] = newDisk(p); p.Err() == nil {
			_, errs[i] = s.open(ctx, disks[i], false)
		}
	})
	failure := ais.Errorf(ais.Unavailable, "no mountpath is in service")
	for i, d := range disks {
		if errs[i] != nil {
			s.disable(d, errs[i])
			failure = fmt.Errorf("no mountpath can be opened: %s: %w", d.Path.Dir, errs[i])
		}
	}
	s.now.Store(s.draft(opt.Map, newLayout(opt.Paths.Arrangement(), disks, nil)))
	if len(s.Stores()) == 0 {
		return nil, failure
	}
	return s, nil
}

// Start runs the stores and brings their claims up to date. The target must not serve or accept anything before it
// returns. stop ends the stores.
func (s *Set) Start(ctx context.Context) (stop func()) {
	s.arranging.Lock()
	defer s.arranging.Unlock()
	stores, cancel := context.WithCancel(context.WithoutCancel(ctx))
	s.stores = stores
	for _, d := range s.Disks() {
		s.launch(d)
	}
	away := s.away()
	s.untidy.Store(true)
	s.standIns.Store(true)
	s.complain(ctx, s.tidyUp(ctx))
	s.begun.Store(true)
	s.complain(ctx, s.lose(ctx))
	s.takeBack(ctx, away)
	return func() {
		s.arranging.Lock() // the last change has ended
		defer s.arranging.Unlock()
		cancel()
		for _, d := range s.Disks() {
			if d.Path.Err() == nil { // a disk that hangs may do so for ever
				<-d.ended
			}
		}
	}
}

func (s *Set) complain(ctx context.Context, err error) {
	if err != nil && ctx.Err() == nil {
		s.opt.Logger.Error("cannot record which slots the mountpaths hold", "err", err)
	}
}

// Run does the background work until ctx ends. It follows Start.
func (s *Set) Run(ctx context.Context) {
	flow.All(flow.Unlimited, []func(context.Context){s.runLosses, s.resilver.run}, func(_ int, run func(context.Context)) {
		run(ctx)
	})
}

// SetConfig changes the settings of all stores.
func (s *Set) SetConfig(c volume.Config) error {
	s.config.Store(&c)
	for _, st := range s.Stores() {
		if err := st.SetConfig(c); err != nil {
			return err
		}
	}
	return nil
}

// Config returns the settings of the stores.
func (s *Set) Config() *volume.Config { return s.config.Load() }

// Disks returns all disks, also those out of service.
func (s *Set) Disks() []*Disk { return s.now.Load().disks }

// Serving yields the disks that are in service, with their stores.
func (s *Set) Serving() iter.Seq2[*Disk, *volume.Store] {
	return func(yield func(*Disk, *volume.Store) bool) {
		for _, d := range s.Disks() {
			if st := d.Store(); st != nil && !yield(d, st) {
				return
			}
		}
	}
}

// Stores returns the stores that are in service.
func (s *Set) Stores() (all []*volume.Store) {
	for _, st := range s.Serving() {
		all = append(all, st)
	}
	return all
}

// Store returns the store of a mountpath. The error is of kind NotFound if it is no member.
func (s *Set) Store(id ais.MountpathID) (*volume.Store, error) {
	if d := find(s.Disks(), id); d != nil {
		return d.Serving()
	}
	return nil, ais.Errorf(ais.NotFound, "there is no mountpath %s", id)
}

// Arrangement returns the one that the views use.
func (s *Set) Arrangement() *mountpath.Arrangement { return s.now.Load().arrangement }

// Pin keeps the records of every disk that a later View names from being dropped, until Unpin. Pins must not nest.
func (s *Set) Pin() { s.reading.RLock() }

// Unpin ends a Pin.
func (s *Set) Unpin() { s.reading.RUnlock() }

// Unborn reports whether a disk was lost, and a map does not know the incarnation that began with the loss. No write
// may be accepted under such a map: it would fall between the claims of the lost disk and of its successor.
func (s *Set) Unborn(m *cmap.Map) bool {
	life := ais.Epoch(s.life.Load())
	if life == 0 {
		return false
	}
	me, ok := m.Node(s.opt.Self)
	return !ok || me.Epoch < life
}
