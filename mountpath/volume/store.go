package volume

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"path"
	"sync"
	"sync/atomic"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/disk"
	"github.com/ais/ais/mountpath/space"
	"github.com/ais/ais/mountpath/volume/format"
	"github.com/ais/ais/mountpath/volume/internal/compression"
	"github.com/ais/ais/mountpath/volume/internal/facts"
	"github.com/ais/ais/mountpath/volume/internal/files"
)

// Store is the objects on one disk. Open recovers it, Run serves until its context ends; calls that
// write wait for Run. It is safe for concurrent use.
//
// Lock order: placing, then a latch, then adoptedWrite.mu, then largeLane.mu, then the lock of file.data; writes.mu, filesMu,
// drops.mu, damageMu, slots.mu, pins.mu, shards.mu, holds.mu and failure.mu are leaves: nothing is locked while one is held.
// volumes.mu comes before file.shown, and nothing else.
type Store struct {
	opt    Options
	config atomic.Pointer[Config]

	index
	linkToken string // of a separate index
	partLists *partListCache

	handles *files.Cache
	filesMu sync.RWMutex
	files   map[ais.VolumeID]*file
	volumes volumeTable // of files
	shards  *shardTable
	holds   setHolds

	confirmed atomic.Bool // see SetsConfirmed
	bareLists atomic.Bool // see WriteBareLists

	unloaded    []ais.VolumeID // while the store opens: in the directory, and not yet in files
	coldReaders atomic.Int64   // calls of WriteRange that have missed the page cache

	// placing is shared while places in a set are listed, and held alone to end that.
	placing setLocks
	taking  atomic.Int64 // calls of Take for entries: no tombstone may leave unless it could be seen by them
	claims  placeClaims  // taken before placing

	deferred deferredLists // each counts in taking

	facts *facts.Table // only the committer applies records
	drops *drops

	unclosed []unclosedUpload // found when the store was opened; the keeper deals with them

	dates  dates
	doubts doubtTable

	inventory inventoryState
	copied    copyState
	early     earlyEnds

	damageMu   sync.Mutex
	damaged    map[damage]bool // places of damage that were found while opening
	unrecorded map[damage]bool // the part of damaged that is in the file unrecordedName. Invariant: it grows only before opened
	opened     atomic.Bool     // all that was found while opening is

	// versioned are the buckets that may hold noncurrent versions or delete markers, buried those that
	// may hold tombstones, so that for all others those key spaces are not looked into.
	bucketsMu sync.RWMutex
	versioned map[ais.BucketID]bool
	buried    map[ais.BucketID]bool

	usage   runningSums
	tags    tagIndex
	uncoded *uncodedTable
	slots   *slotTable
	writes  *writeTable
	latches *latches
	parts   partFlights
	carried carriedLists
	gate    *gate
	pins    *pins
	space   storeSpace

	pendingFloors pendingFloors

	// stopping ends the index's waits for space.
	stopping      context.Context
	beginStopping context.CancelFunc

	listDue  atomic.Bool // there is a volume that no list names, or only one older than its notice
	flushDue atomic.Bool // see FlushSoon
	small    smallLane
	// fills take what fills a copy: cold, so that it does not hold up clients. Each has its slots, and one writes while another
	// syncs.
	fills [fillLanes]smallLane
	cold  vacuumState
	large uploadLane
	// fillLarge takes extents that fill a copy.
	fillLarge largeLane
	fillBulk  largeLane // takes the other records of every Filler
	commits   chan *unit
	// namesInBatch is the committer's: hashes of the names in the batch that it is about to make.
	namesInBatch map[uint64]struct{}
	buffers      *stageBuffers
	codec        *compression.Codec
	spool        spool

	pendingMu sync.Mutex
	pending   map[*op]struct{}

	keeperWake chan struct{}
	reaperWake chan struct{}
	finished   chan struct{} // closed when the committer has ended, or the store is abandoned: nothing will be applied any more
	finishOnce sync.Once
	abandoned  atomic.Bool
	told       tellings
	unflushed  atomic.Int64 // bytes of volumes indexed since the last flush
	orders     chan *vacuumOrder
	counters   counters
	recounts   recounts

	// rebuilding: the index is being made from nothing, and takes effect by a rename at the end. Until
	// then its journal says how far it has come, and records need not be noted as outstanding.
	rebuilding bool

	failed  atomic.Bool
	failure struct {
		mu  sync.Mutex
		err error
		ch  chan struct{}
	}
}

// counters are what Stats reports.
type counters struct {
	vacuumed, reclaimed, torn, damaged atomic.Int64
	coded                              atomic.Int64  // bytes of records that have moved from volumes into coded sets
	unshadowed                         atomic.Int64  // volumes vacuumed whose going may let tombstones go
	tombstones                         atomic.Uint64 // see Store.TombstonesAdded
	nameRows                           atomic.Int64  // see Store.NameRowsRead
}

// Open opens the store at opt.Dir, replays what the index lacks, and rebuilds the index if it is gone
// or broken. It starts no goroutine of its own (the index has some) and serves nothing: Run does.
func Open(ctx context.Context, opt Options) (*Store, error) {
	if opt.needsRefuge() {
		opt.Logger.Warn("the mountpath is full: its index is kept elsewhere until a start finds space", "mountpath", opt.Mountpath, "dir", opt.Index.Refuge)
		opt.Index.Dir = opt.Index.Refuge
	}
	s, err := openStore(ctx, opt)
	if errors.Is(err, files.ErrOutage) { // not Unavailable, for which callers wait
		return nil, ais.Errorf(ais.Internal, "%w", err)
	}
	if opt.Index.Dir == "" || !IsIndexError(err) || ctx.Err() != nil {
		return s, err
	}
	opt.Logger.Error("cannot use the index directory; the index stays on the mountpath until the next start",
		"mountpath", opt.Mountpath, "dir", opt.Index.Dir, "err", err)
	opt.Index.Dir, opt.Index.Refuge, opt.Index.Stay = "", "", false
	return openStore(ctx, opt)
}

func openStore(ctx context.Context, opt Options) (*Store, error) {
	if err := opt.Config.Validate(); err != nil {
		return nil, err
	}
	if opt.Shards == nil {
		opt.Shards = noShards{}
	}
	if opt.Progress == nil {
		opt.Progress = &Progress{}
	}
	s := &Store{opt: opt, files: make(map[ais.VolumeID]*file),
		shards:       newShardTable(),
		versioned:    make(map[ais.BucketID]bool),
		buried:       make(map[ais.BucketID]bool),
		slots:        newSlotTable(),
		writes:       newWriteTable(),
		latches:      newLatches(),
		index:        newIndex(opt.Mountpath),
		partLists:    opt.partListCache(),
		gate:         newGate(),
		pins:         newPins(),
		uncoded:      newUncodedTable(),
		commits:      make(chan *unit, 256),
		namesInBatch: make(map[uint64]struct{}),
		pending:      make(map[*op]struct{}),
		keeperWake:   make(chan struct{}, 1),
		reaperWake:   make(chan struct{}, 1),
		orders:       make(chan *vacuumOrder),
		finished:     make(chan struct{}),
		told:         tellings{all: make(map[*op]func(error))},
		buffers:      newStageBuffers(opt.stageBuffers()),
		codec:        opt.codec(),
	}
	s.opt.FS = disk.RetryShortage(opt.FS, opt.Logger, func() { s.handles.Shrink(0) })
	s.opt.Index.FS = disk.RetryShortage(cmp.Or(opt.Index.FS, opt.FS), opt.Logger, func() { s.handles.Shrink(0) })
	s.handles = files.NewCache(s.opt.FS, opt.Witness, s.opt.volumeFiles)
	s.facts = facts.New(opt.MapVersion, opt.Slot)
	s.drops, s.damaged = newDrops(), make(map[damage]bool)
	s.tags.reset()
	s.cold.remains = remains{stubs: map[ais.VolumeID]emptying{}, waits: map[ais.VolumeID]emptying{}}
	s.config.Store(&opt.Config)
	s.space.s = s
	if s.space.Account = opt.Space; opt.Space == nil {
		s.space.Account = space.New(s.opt.FS, opt.Dir)
	}
	s.opt.FS = s.space.Cushion(s.opt.FS)
	s.stopping, s.beginStopping = context.WithCancel(context.WithoutCancel(ctx))
	defer context.AfterFunc(ctx, s.beginStopping)()
	s.space.SetReserve(s.space.reserveOf)
	s.failure.ch = make(chan struct{})
	s.small.class, s.small.queue = format.ClassSmall, make(chan *op, laneQueue)
	s.small.wake, s.cold.wake = make(chan struct{}, 1), make(chan struct{}, 1)
	for i := range s.fills {
		s.fills[i].class, s.fills[i].queue = format.ClassCold, make(chan *op, laneQueue)
		s.fills[i].wake = make(chan struct{}, 1)
	}
	s.large.class = format.ClassLarge
	s.large.turn = make(chan struct{}, 1)
	s.cold.large.class, s.fillLarge.class = format.ClassCold, format.ClassCold
	if err := s.makeVolumesDir(); err != nil {
		return nil, fmt.Errorf("store %s: %w", opt.Dir, err)
	}
	if err := s.opt.FS.SyncDir(opt.Dir); err != nil {
		return nil, fmt.Errorf("store %s: %w", opt.Dir, err)
	}
	if err := errors.Join(s.loadUnrecorded(), s.loadDoubts()); err != nil {
		return nil, fmt.Errorf("store %s: %w", opt.Dir, err)
	}
	if err := s.recoverUnlessDrained(ctx); err != nil {
		s.closeAll()
		return nil, fmt.Errorf("store %s: %w", opt.Dir, err)
	}
	judgeCopy := func() error { return s.judgeCopy(ctx) }
	for _, step := range []func() error{s.findUnclosed, judgeCopy, s.judgeDamage, s.resumeWaits} {
		if err := step(); err != nil {
			s.closeAll()
			if errors.Is(err, errRolledBack) {
				return openStore(ctx, opt)
			}
			return nil, fmt.Errorf("store %s: %w", opt.Dir, err)
		}
	}
	s.restoreWatermarks()
	if opt.Opened != nil {
		opt.Opened(Reach{s})
	}
	return s, nil
}

// makeVolumesDir makes the directory of the volumes. An index is only made anew of those that are there: where there is no
// such directory the disk was taken away, and an index of nothing would say that there are no objects.
func (s *Store) makeVolumesDir() error {
	if s.opt.Rebuild {
		_, err := s.opt.FS.Stat(s.volumesDir())
		return err
	}
	return s.opt.FS.MkdirAll(s.volumesDir())
}

// Run serves until ctx ends or the store fails. On a clean end all that was acknowledged is in the
// volumes and the index is flushed. The error is nil if ctx ended it.
func (s *Store) Run(ctx context.Context) error {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	if err := s.renewOrigin(false); err != nil {
		s.opt.Logger.Warn("cannot prepare the mountpath for being copied", "mountpath", s.opt.Mountpath, "err", err)
	}
	// They end in the order in which they need each other: the jobs write through the small lane, and
	// all write through the committer.
	laneCtx, stopLane := context.WithCancel(context.WithoutCancel(ctx))
	defer stopLane()
	fillCtx, stopFill := context.WithCancel(context.WithoutCancel(ctx))
	defer stopFill()
	stopCommitter := make(chan struct{})
	var jobs, fill, lane, committer sync.WaitGroup
	jobs.Go(func() { s.runKeeper(ctx) })
	jobs.Go(func() { s.runReaper(ctx) })
	jobs.Go(func() { s.space.run(ctx) })
	jobs.Go(func() { s.runVacuum(ctx) })
	jobs.Go(func() { s.runLateChecks(ctx) })
	jobs.Go(func() { s.runDropper(ctx) })
	jobs.Go(func() { s.runTagBacklog(ctx) })
	jobs.Go(func() { s.runUncoded(ctx) })
	jobs.Go(func() { s.Loans().runCounts(ctx) })
	jobs.Go(func() { s.loadRowFilter(ctx) })
	jobs.Go(func() { _ = s.readError(s.indexError(s.gaps.Run(ctx, s.db))) }) // an error stops the store
	for i := range s.fills {
		fill.Go(func() { s.runSmallLane(fillCtx, &s.fills[i]) })
	}
	lane.Go(func() { s.runSmallLane(laneCtx, &s.small) })
	committer.Go(func() { s.runCommitter(stopCommitter) })
	select {
	case <-ctx.Done():
	case <-s.failure.ch:
		cancel()
	}
	s.beginStopping()
	jobs.Wait()
	stopFill()
	fill.Wait()
	stopLane()
	lane.Wait()
	close(stopCommitter)
	committer.Wait()
	s.end()
	err := s.broken()
	if err == nil {
		err = s.saveStable()
	}
	if err == nil {
		err = s.flushIndex()
	}
	if err == nil {
		err = s.renewOrigin(true)
	}
	if err == nil && s.place.separate {
		err = s.renewLink()
	}
	s.gate.close()
	s.closeAll()
	s.failure.mu.Lock()
	defer s.failure.mu.Unlock()
	if err != nil && s.failure.err != nil {
		return s.failure.err // who runs the store says whose it is
	}
	return err
}

// Close releases a store that was opened and never run.
func (s *Store) Close() error {
	s.beginStopping()
	err := s.saveStable()
	if e := s.flushIndex(); err == nil {
		err = e
	}
	s.fail(errStopped())
	s.end()
	s.gate.close()
	s.closeAll()
	return err
}

// end tells that nothing will be applied any more, and ends what waits for that.
func (s *Store) end() {
	s.finish()
	s.refuseQueued(&s.small)
	for i := range s.fills {
		s.refuseQueued(&s.fills[i])
	}
}

func (s *Store) finish() { s.finishOnce.Do(func() { close(s.finished) }) }

// saveStable writes the digests of the slots whose stable stamp has moved, when nobody else commits.
func (s *Store) saveStable() error {
	b := s.newBatch(false)
	defer b.close()
	b.slots = s.slots.movedSlots()
	return b.commit()
}

// closeAll closes every file and the index.
func (s *Store) closeAll() {
	s.beginStopping()
	if s.db != nil {
		if err := s.db.Close(); err != nil {
			s.opt.Logger.Warn("cannot close the index", "mountpath", s.opt.Mountpath, "err", err)
		}
	}
	s.filesMu.Lock()
	defer s.filesMu.Unlock()
	for _, f := range s.files {
		if err := f.data.Close(); err != nil {
			s.opt.Logger.Warn("cannot close a volume", "volume", f.id, "err", err)
		}
	}
}

// Err is why the store has stopped serving, or nil.
func (s *Store) Err() error { return s.broken() }

// SetConfig changes what can be changed while the store runs: sizes of new volumes, vacuum, and the
// verification of reads.
func (s *Store) SetConfig(c Config) error {
	if err := c.Validate(); err != nil {
		return err
	}
	s.config.Store(&c)
	s.space.SetReserve(s.space.reserveOf)
	s.wakeKeeper()
	return nil
}

func (s *Store) volumesDir() string { return path.Join(s.opt.Dir, "volumes") }

func volumeFileName(id ais.VolumeID) string { return id.String() + ".vol" }

// file returns one of the store's own volumes, or nil. For a data shard see acquire.
func (s *Store) file(id ais.VolumeID) *file {
	s.filesMu.RLock()
	defer s.filesMu.RUnlock()
	return s.files[id]
}

func (s *Store) addFile(f *file) {
	s.volumes.add(f)
	s.filesMu.Lock()
	defer s.filesMu.Unlock()
	s.files[f.id] = f
}

func (s *Store) dropFile(f *file) {
	s.volumes.remove(f)
	s.filesMu.Lock()
	defer s.filesMu.Unlock()
	delete(s.files, f.id)
}

// fileList gives the store's own volumes in order of id. It is not for timers and probes: see volumeTable.
func (s *Store) fileList() []*file { return s.volumes.all() }

// publishRow makes the present row of a volume known to all, and returns it. Only the committer calls it.
func (s *Store) publishRow(f *file) *volRow {
	row := f.rowNow()
	s.volumes.update(f)
	return row
}

func byID(a, b *file) int { return cmp.Compare(a.id, b.id) }

func (s *Store) isVersioned(b ais.BucketID) bool {
	s.bucketsMu.RLock()
	defer s.bucketsMu.RUnlock()
	return s.versioned[b]
}

func (s *Store) setVersioned(b ais.BucketID) {
	s.bucketsMu.Lock()
	defer s.bucketsMu.Unlock()
	s.versioned[b] = true
}

func (s *Store) isBuried(b ais.BucketID) bool {
	s.bucketsMu.RLock()
	defer s.bucketsMu.RUnlock()
	return s.buried[b]
}

func (s *Store) setBuried(b ais.BucketID) {
	s.bucketsMu.Lock()
	defer s.bucketsMu.Unlock()
	s.buried[b] = true
}

// event logs and reports what happened.
func (s *Store) event(e Event) {
	if s.abandoned.Load() {
		return
	}
	level := slog.LevelInfo
	if e.Err != nil {
		level = slog.LevelError
	}
	switch e.Kind {
	case EventTornTail:
		s.counters.torn.Add(1)
		level = slog.LevelInfo
	case EventDamage, EventMissing, EventCorruptRead:
		s.counters.damaged.Add(1)
	}
	log := s.opt.Logger.Info
	if level == slog.LevelError {
		log = s.opt.Logger.Error
	}
	log(e.Kind.String(), "mountpath", s.opt.Mountpath, "volume", e.Volume, "offset", e.Offset, "bytes", e.Bytes, "err", e.Err)
	s.noteDamage(&e)
	e.IndexDevice = s.place.separate && (e.Kind == EventIndexBroken || IsIndexError(e.Err))
	if s.opt.Events != nil {
		s.opt.Events(e)
	}
}

func wake(c chan struct{}) {
	select {
	case c <- struct{}{}:
	default:
	}
}

func (s *Store) wakeKeeper() { wake(s.keeperWake) }
func (s *Store) wakeReaper() { wake(s.reaperWake) }

// volumeSize is the size at which a volume is full: as configured, but at most 1/64 of the
// filesystem, so that vacuum has room to work on a small disk.
func (s *Store) volumeSize() int64 {
	return s.config.Load().volumeSize(s.space.Total())
}

// sealSize is the bytes from which a volume counts as full.
func (s *Store) sealSize() int64 {
	return int64(float64(s.volumeSize()) * s.config.Load().SealAt)
}

// addPending and takePending keep the table of records that are durable here and not yet on the whole
// group (rule 4): they are in no index, and what they replace stays live.
func (s *Store) addPending(o *op) {
	s.pendingMu.Lock()
	defer s.pendingMu.Unlock()
	s.pending[o] = struct{}{}
}

func (s *Store) takePending(o *op) bool {
	s.pendingMu.Lock()
	defer s.pendingMu.Unlock()
	_, ok := s.pending[o]
	delete(s.pending, o)
	return ok
}

// SlotDigest gives the digest of a slot for a copy count.
func (s *Store) SlotDigest(slot ais.Slot, copies uint8) Digest {
	if err := s.clear(slot); err != nil {
		return Digest{} // the store has ended
	}
	return s.slots.get(slotKey{slot, copies})
}

// Empty reports whether nothing of a slot is held for a count of copies: no tombstone and no upload either. A store that has
// ended gives an error.
func (s *Store) Empty(slot ais.Slot, copies uint8) (bool, error) {
	if err := s.enter(); err != nil {
		return false, err
	}
	defer s.leave()
	if err := s.clear(slot); err != nil {
		return false, err
	}
	return s.slots.get(slotKey{slot, copies}).Count == 0, nil
}
