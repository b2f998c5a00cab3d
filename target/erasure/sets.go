package erasure

import (
	"cmp"
	"context"
	"log/slog"
	"sync"
	"sync/atomic"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/internal/disk/disktime"
	"github.com/ais/ais/internal/rpc"
	"github.com/ais/ais/internal/transport"
	"github.com/ais/ais/mountpath/shard"
	"github.com/ais/ais/target/compress"
	"github.com/ais/ais/target/pacing"
)

// Home is what the stores of a node know of coded sets.
type Home interface {
	// ReadPlanned reads from the body of a data shard that is planned here. off counts from the start of the file that it
	// becomes, as that of a record in it: the body begins at shard.HeaderSize. It is NotFound where the plan is not known any more.
	ReadPlanned(set ais.SetID, shard int, p []byte, off int64) error
	// Refers says of each set whether anything here needs it: a row, a plan, or a store that is about to.
	Refers(sets []ais.SetID) []bool
}

// Options makes Sets.
type Options struct {
	Self    ais.NodeID
	Network transport.Network
	// Find says where a node's intra-cluster port is. It must not block.
	Find func(ais.NodeID) (host string, ok bool)
	// Map is the newest cluster map that this node has applied.
	Map func() *cmap.Map
	// Lease is nil while this node has one: then its map is the newest.
	Lease func() error
	// Home is nil on a node that is no target.
	Home Home
	// MayRefer reads a set whose shards have a body of that size, and reports whether one of the targets may have
	// entries for its records. If it is nil, no set is freed while a target cannot be asked.
	MayRefer func(ctx context.Context, m *cmap.Map, targets []ais.NodeID, set ais.SetID, size int64) (bool, error)
	// Bandwidth is how many bytes a second Tend brings to other places at most; 0 is no bound. Nil is none either.
	Bandwidth func() int64
	// Budget paces the repairs of the whole node. If it is set, Bandwidth is ignored.
	Budget *pacing.Budget
	// Compress reports whether shards are compressed when they are moved or rebuilt. Nil is never.
	Compress func() bool
	// Slow reports whether a disk is so slow that clients had better compute its shards from others. Nil is never.
	Slow func(ais.MountpathID) bool
	// Sleepy reports whether disks of the cluster may sleep. Routine checks then run once a day, at full pace. Nil is never.
	Sleepy func() bool
	// Auto reports whether a set belongs to the policy auto. Nil is never.
	Auto   func(ais.SetID) bool
	Logger *slog.Logger // nil logs nothing
}

// Sets is a node's part in the coded sets. All methods may be used by many goroutines at once.
type Sets struct {
	codes

	opt      Options
	log      *slog.Logger
	routes   []rpc.Route // that this node also calls on itself
	shelves  atomic.Pointer[[]Shelf]
	unlisted atomic.Pointer[[]*shard.Folder] // see Preview
	arranged atomic.Bool                     // shelves are known
	paused   atomic.Bool                     // see SetPaused
	counts   counters
	arrivals arrivals
	patient  patience
	bulk     patience // for ranges above bulkFrom
	Pins     *Pins
	writers  atomic.Int32 // unfinished StripeWriters
	budget   *pacing.Budget
	moves    *quota        // the memory of moves
	rebuilds *quota        // the memory of rebuilds
	weakest  atomic.Int64  // the least spare in lacking since Rebuild last chose sets; it is changed under mu
	tending  chan struct{} // holds one token: one Tend at a time
	work     chan struct{} // holds a token while Run has something new to do
	changed  atomic.Bool   // and whether that is about everything
	unheard  atomic.Bool   // other nodes have yet to hear that the shelves have changed
	shifts   atomic.Uint64 // grows before a shard is removed from a shelf because another has it
	checked  atomic.Bool   // the last change has been dealt with, so the backlog has all that is due
	removing sync.Mutex    // held while the shards of a set are removed

	counter  counter
	comparer comparer // guarded by tending
	backlog  *backlog
	proofs   proofs
	keepers  atomic.Pointer[keepers] // nil unless the last check has compared the totals

	announced *quota // the calls of announceReads

	idleSent   idleStreams  // to holders
	idleServed atomic.Int32 // streams from senders that wait for another order

	mu       sync.Mutex // guards what follows
	known    map[ais.SetID]*whereabouts
	hurt     map[ais.SetID]struct{}           // to be mended; at most hurtMost
	lacking  map[ais.SetID]int                // sets that have lost shards, for Rebuild, and how many more they may lose
	released map[ais.SetID]struct{}           // that are not needed here any more, of which others are to hear; at most hurtMost
	leaving  map[ais.VolumeID]int             // shards here that may be removed in a moment, and by how many callers
	locating map[ais.SetID]chan struct{}      // closed when known is new
	placing  map[ais.VolumeID]ais.MountpathID // of shards that are being written here
}

// Shelf is the folder of a mountpath of this node.
type Shelf struct {
	Mountpath ais.MountpathID
	Folder    *shard.Folder
	Leaving   bool // it gets no more shards, and Tend moves away what is there

	// Closed: it gets no more shards, and Tend moves those that are as safe on another shelf.
	Closed bool

	// BesideLost: its node has a lost disk, so shards that are rebuilt or moved leave the headroom to clients. The account
	// cannot tell that a repair is under way: the node knows nothing of the sets that had their only shard on that disk.
	BesideLost bool

	// Filesystem is equal for shelves that fail together. An empty one shares with no other.
	Filesystem string
}

// New makes Sets. It starts nothing.
func New(o Options) *Sets {
	if o.Logger == nil {
		o.Logger = slog.New(slog.DiscardHandler)
	}
	s := &Sets{opt: o, log: o.Logger, tending: make(chan struct{}, 1), work: make(chan struct{}, 1),
		known: map[ais.SetID]*whereabouts{}, hurt: map[ais.SetID]struct{}{}, lacking: map[ais.SetID]int{}, released: map[ais.SetID]struct{}{}, leaving: map[ais.VolumeID]int{}, locating: map[ais.SetID]chan struct{}{}, placing: map[ais.VolumeID]ais.MountpathID{}}
	s.Pins = &Pins{released: s.Released, sets: map[ais.SetID]*pin{}}
	s.shelves.Store(&[]Shelf{})
	s.counter.self = o.Self
	s.counter.current = func() *cmap.Map { return s.opt.Map() }
	s.comparer = comparer{self: o.Self, ask: s.totalsOf, disks: map[ais.NodeID]uint64{}, epochs: map[ais.NodeID]uint64{}}
	s.backlog = newBacklog()
	s.proofs = newProofs()
	s.budget = cmp.Or(o.Budget, ownBudget(o.Bandwidth))
	s.moves = newFlowMemory()
	s.rebuilds = newFlowMemory()
	s.announced = newQuota(announcedMost)
	s.routes = compress.Serve(readCall.Handle(s.serveRead), plannedCall.Handle(s.servePlanned), haveCall.Handle(s.serveHave),
		refersCall.Handle(s.serveRefers), hurtCall.Handle(s.serveHurt))
	return s
}

// Arrange says which folders there are from now on. The caller closes those that are not among them any more. Before the first call a
// target says of nothing that it has it not.
func (s *Sets) Arrange(all []Shelf) {
	s.counter.arrange(all)
	s.shelves.Store(&all)
	s.arranged.Store(true)
	s.unheard.Store(true)
	s.Changed()
}

// opened is nil once it is known what lies here.
func (s *Sets) opened() error {
	if s.opt.Home != nil && !s.arranged.Load() {
		return ais.Errorf(ais.Unavailable, "node %v has not opened its mountpaths yet", s.opt.Self)
	}
	return nil
}

// Changed says that the map has changed, or something else that may have left shards missing or out of place.
func (s *Sets) Changed() {
	s.changed.Store(true)
	s.wake()
}

func (s *Sets) wake() {
	select {
	case s.work <- struct{}{}:
	default:
	}
}

// shapeOf is the shape of a set; Invalid if it is no id of one.
func shapeOf(set ais.SetID) (k, m int, err error) {
	k, m, ok := set.Shape()
	if !ok {
		return 0, 0, ais.Errorf(ais.Invalid, "invalid coded set id %s", set)
	}
	return k, m, nil
}

// shelfOf finds a shard here: of several the one that is not damaged, then that on a mountpath that stays.
func (s *Sets) shelfOf(v ais.VolumeID) (*Shelf, bool) {
	var found *Shelf
	worst := 4
	all := *s.shelves.Load()
	for i := range all {
		shelf, fault := &all[i], 0
		if !shelf.Folder.Has(v) {
			continue
		}
		if shelf.Folder.Damaged(v) {
			fault = 2
		}
		if shelf.Leaving {
			fault++
		}
		if fault < worst {
			found, worst = shelf, fault
		}
	}
	return found, found != nil
}

// Counts is what was done since the start.
type Counts struct {
	Reads      int64 // of ranges of data shards
	ReadsHere  int64 // of them, those without a call to another node
	Rebuilt    int64 // of them, those computed from other shards
	Late       int64 // of them, those whose shard was too slow
	ReadBytes  int64
	Encoded    int64 // sets that were encoded here
	Striped    int64 // sets that were encoded here while their bodies arrived
	EncodedIn  int64 // bytes of data shards read for that
	Moved      int64 // shards brought from here to another place
	Mended     int64 // shards that were lost or damaged, computed anew here
	Freed      int64 // shards removed, for nobody needed their set
	MovedBytes int64 // of shards moved and mended
}

type counters struct {
	reads, readsHere, rebuilt, late, readBytes, encoded, striped, encodedIn, moved, mended, freed, movedBytes atomic.Int64
}

// Counts gives what was done since the start.
func (s *Sets) Counts() Counts {
	c := &s.counts
	return Counts{Reads: c.reads.Load(), ReadsHere: c.readsHere.Load(), Rebuilt: c.rebuilt.Load(), Late: c.late.Load(), ReadBytes: c.readBytes.Load(),
		Encoded: c.encoded.Load(), Striped: c.striped.Load(), EncodedIn: c.encodedIn.Load(), Moved: c.moved.Load(), Mended: c.mended.Load(), Freed: c.freed.Load(), MovedBytes: c.movedBytes.Load()}
}

// Holdings is what lies on a shelf now.
type Holdings struct {
	Mountpath ais.MountpathID
	Shards    int
	Bytes     int64
}

// Holdings gives what lies on each shelf now.
func (s *Sets) Holdings() (all []Holdings) {
	for _, shelf := range *s.shelves.Load() {
		all = append(all, Holdings{shelf.Mountpath, shelf.Folder.Len(), shelf.Folder.Bytes()})
	}
	return all
}

// patience is how long a read waits for a shard before it is computed from others as well: twice a high quantile of the latency,
// followed by small steps (stochastic approximation after Robbins and Monro, 1951), within bounds.
type patience struct{ nanoseconds atomic.Int64 } // the quantile; 0: nothing was noted

const (
	patienceLeast = 10 * time.Millisecond
	patienceMost  = time.Second
	patienceFirst = 50 * time.Millisecond // the quantile, before anything is known
	patienceStep  = 0.1                   // up, for each answer that took longer; a 99th of it down for each other one: so 99 of 100 are below
)

// bulkFrom is the size above which the latency of a read is mostly its transfer.
const bulkFrom = 256 << 10

// backgroundPatience is the patience of reads that no client waits for. They wait their turn at a busy disk, and a
// second read would only add to the load.
const backgroundPatience = 3 * time.Second

// lateAfter returns how long a read of so many bytes may take before other shards are asked too.
func (s *Sets) lateAfter(ctx context.Context, size int) time.Duration {
	if disktime.Of(ctx) != disktime.Client {
		return backgroundPatience
	}
	return s.patienceFor(size).get()
}

func (s *Sets) patienceFor(size int) *patience {
	if size > bulkFrom {
		return &s.bulk
	}
	return &s.patient
}

func (p *patience) quantile() int64 {
	if now := p.nanoseconds.Load(); now > 0 {
		return now
	}
	return int64(patienceFirst)
}

func (p *patience) get() time.Duration {
	return min(max(time.Duration(2*p.quantile()), patienceLeast), patienceMost)
}

func (p *patience) note(took time.Duration) {
	now := p.quantile()
	if int64(took) > now {
		now += int64(float64(now) * patienceStep)
	} else {
		now -= int64(float64(now) * patienceStep / 99)
	}
	p.nanoseconds.Store(min(max(now, int64(patienceLeast)/4), int64(patienceMost))) // of two at once one counts
}
