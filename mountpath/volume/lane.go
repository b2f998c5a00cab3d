package volume

import (
	"context"
	"crypto/rand"
	"encoding/binary"
	"errors"
	"fmt"
	"path"
	"runtime"
	"syscall"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/disk"
	"github.com/ais/ais/internal/disk/disktime"
	"github.com/ais/ais/mountpath/space"
	"github.com/ais/ais/mountpath/volume/format"
	"github.com/ais/ais/mountpath/volume/internal/files"
)

// op is one record on its way: formed, appended, synced, applied to the index. Whoever made it waits
// on done, and must not touch the payload before.
type op struct {
	rec     format.Record
	meta    format.Meta
	head    []byte
	payload []byte
	copied  []byte // if set, it is written in place of payload
	table   []byte
	copies  uint8
	writes  []writeOf // of a COMMIT
	also    *op       // written right behind, in the same sync and the same index batch
	hold    bool      // stop when durable: the record is pending until released
	stamped bool      // rec.Modified was drawn for this op and is on its way
	adopted bool      // another copy has stamped it: no latch is held
	uses    bool      // writes are noted in Store.writes
	taken   []taken   // of a list of places: the records that it names
	held    bool      // it repoints what is here, and brings nothing
	adds    bool      // its priority is below space.Reclaim
	limited bool      // its priority is below space.System

	class disktime.Class // of its sync

	room space.Reservation // until it is appended
	file *file
	at   span
	err  error
	done chan error  // gets one value: when durable if hold, else when applied
	tell func(error) // or this is called

	// received: an extent from a client. It outlasts a drop of its slot, so that the new replicas can be sent it.
	received bool

	carries   *carriedList // written before it, unless that was done
	unwritten error        // why its group has failed; the lane's
}

// Bounds of one group of the small lane.
const (
	groupOps   = 512
	groupBytes = 8 << 20
)

// fillLanes is how many lanes a store has for what fills a copy.
const fillLanes = 2

// laneQueue is how many ops may wait for a lane; more wait for one of them to be taken.
const laneQueue = 1024

// smallLane appends small records: whoever waits shares one write, one sync and one index batch. Its
// goroutine alone owns current.
type smallLane struct {
	class   format.Class
	queue   chan *op
	current *file
	wake    chan struct{} // current may be ending
	hurried int           // groups for which it does not give way to others
	records files.Group
	group   []*op
	cost    disktime.Cost // of a group
	linger  time.Duration // how long the next group waits for each further record
}

// runSmallLane is the goroutine of the small lane, or of a fill lane. When ctx ends it refuses what still
// waits.
func (s *Store) runSmallLane(ctx context.Context, l *smallLane) {
	for {
		select {
		case o := <-l.queue:
			l.gather(o)
			began := time.Now()
			s.writeGroup(l, l.group)
			l.planLinger(time.Since(began))
		case <-l.wake:
			l.current = s.unlessEnding(l.current)
		case <-ctx.Done():
			s.refuseQueued(l)
			return
		}
	}
}

// refuseQueued ends what waits in a lane that takes nothing any more.
func (s *Store) refuseQueued(l *smallLane) {
	for {
		select {
		case o := <-l.queue:
			s.abandon(o)
			o.finish(errStopped())
		default:
			return
		}
	}
}

// enqueue hands an op with tell to a lane. Whatever happens, it ends.
func (s *Store) enqueue(l *smallLane, o *op) {
	select {
	case l.queue <- o:
	case <-s.finished:
		s.abandon(o)
		o.finish(errStopped())
		return
	}
	select {
	case <-s.finished:
		s.refuseQueued(l) // the lane may have ended before this came
	default:
	}
}

func (o *op) toWrite() []byte {
	if o.copied != nil {
		return o.copied
	}
	return o.payload
}

// chainSize is the bytes of a record and its companions.
func (o *op) chainSize() (n int64) {
	for x := o; x != nil; x = x.also {
		n += x.rec.Size()
	}
	return n
}

// yieldMax is how long a lane may give way; after a longer time it does not for so many groups.
const (
	yieldMax   = 5 * time.Millisecond
	yieldPause = 100
)

// letOthersCome gives way to the requests that are ready to run, as long as they bring records: on a busy machine a sync is
// then shared by all of them, on an idle one this takes no time. Who gives way comes behind everybody, though: beside a few
// that only compute, as a compaction does, that took a hundred milliseconds.
func (l *smallLane) letOthersCome() {
	if l.hurried > 0 {
		l.hurried--
		return
	}
	began := time.Now()
	for range 4 {
		n := len(l.queue)
		runtime.Gosched()
		if l.class == format.ClassSmall && time.Since(began) > yieldMax { // nobody waits for what fills a copy
			l.hurried = yieldPause
			return
		}
		if len(l.queue) == n {
			return
		}
	}
}

func errStopped() error { return ais.Errorf(ais.Unavailable, "the store is stopping") }

// finish ends an op and its companion.
func (o *op) finish(err error) {
	for x := o; x != nil && err == nil; x = x.also {
		err = x.err
	}
	switch {
	case o.done != nil:
		o.done <- err
	case o.tell != nil:
		o.tell(err)
	}
}

// writeGroup appends a group, syncs it, and hands it to the committer.
func (s *Store) writeGroup(l *smallLane, group []*op) {
	group = s.withCarried(group)
	if len(group) == 0 {
		return
	}
	err := s.appendGroup(l, group)
	if IsUnwritten(err) && disk.IsFull(err) && l == &s.small && s.continueInSpare(group) {
		err = s.appendGroup(l, group)
	}
	if disk.IsUnreadable(err) { // the volume ended in a bad sector, and is closed now
		err = s.appendGroup(l, group)
	}
	if err != nil {
		for _, o := range group {
			o.unwritten = err
			s.abandon(o)
			o.finish(err)
		}
		return
	}
	u := &unit{}
	var held []*op
	for _, o := range group {
		for x := o; x != nil; x = x.also {
			x.room.Release()
		}
		if o.hold {
			held = append(held, o)
			continue
		}
		u.ops = append(u.ops, o)
	}
	if len(u.ops) > 0 {
		s.commits <- u
	}
	for _, o := range held { // last, so that none is released before the list that it has carried is applied
		s.addPending(o)
		o.finish(nil)
	}
}

// abandon forgets the stamp of an op that will never be applied, and what it refers to. The stamp of a failed
// Pending.TryWrite is left to Pending.Abandon.
func (s *Store) abandon(o *op) {
	pending := o != nil && o.hold
	for ; o != nil; o = o.also {
		o.room.Release()
		s.release(o, false)
		if o.stamped && !pending {
			s.slots.landed(slotKey{o.rec.Slot, o.copies}, o.rec.Modified)
		}
	}
}

func (s *Store) appendGroup(l *smallLane, group []*op) error {
	if err := s.broken(); err != nil {
		return err
	}
	var need int64
	class := disktime.Upkeep
	for _, o := range group {
		need += o.chainSize()
		class = min(class, o.class)
	}
	if l.class != format.ClassCold {
		s.cold.throttle.charge(need)
	}
	if l.current != nil && !l.current.room(need, s.volumeSize(), s.sealSize()) {
		s.retireFile(l.current)
		l.current = nil
	}
	if l.current == nil {
		f, err := s.createFile(l.class, false)
		if disk.IsFull(err) {
			return s.diskError(errors.Join(errNoRoom, err))
		}
		if err != nil {
			return err
		}
		l.current = f
	}
	f := l.current
	if err := f.appendOps(group, &l.records, s.volumeSize()); err != nil {
		if errors.Is(err, errNoRoom) {
			return s.diskError(err)
		}
		return s.laneFailed(l, err)
	}
	if err := f.data.SyncAs(class, f.data.End()); err != nil {
		return s.laneFailed(l, err)
	}
	return nil
}

// laneFailed takes a lane's volume out of use after a failed write or sync.
func (s *Store) laneFailed(l *smallLane, cause error) error {
	f := l.current
	if l == &s.small {
		return s.poisoned(f, cause)
	}
	l.current = nil
	return s.poisonedElsewhere(f, cause)
}

// errNoRoom marks a failure to preallocate: nothing was written, and nothing is poisoned.
var errNoRoom = errors.New("no space left on the disk")

// IsUnwritten reports whether an error of Pending.Write means that the disk was full before any byte was written.
func IsUnwritten(err error) bool { return errors.Is(err, errNoRoom) }

// room reports whether a lane may append need bytes more to a volume.
func (f *file) room(need, size, sealAt int64) bool {
	return f.data.Room(need, size, sealAt) && !f.ending.Load()
}

// appendOps writes the records of ops, and their companions, one behind the other. The caller is the
// only writer of the volume, and lends an empty group.
func (f *file) appendOps(ops []*op, group *files.Group, size int64) error {
	defer group.Reset()
	ballast := files.KeepBallast
	if f.class == format.ClassSmall {
		ballast = files.BorrowBallast
	}
	for _, o := range ops {
		if !o.adds {
			ballast = files.TakeBallast
		}
		for x := o; x != nil; x = x.also {
			group.Add(&x.rec, x.head, x.toWrite(), x.table)
		}
	}
	outcome, err := f.data.Append(group, size, ballast)
	if outcome == files.Refused {
		return err
	}
	i := 0
	for _, o := range ops {
		for x := o; x != nil; x = x.also {
			x.file = f
			x.at = group.Place(i)
			i++
		}
	}
	if outcome == files.NoRoom {
		return errors.Join(errNoRoom, err)
	}
	return err
}

// createFile makes a volume: its header and its directory entry are durable when it returns.
func (s *Store) createFile(class format.Class, direct bool) (*file, error) {
	flags := disk.Create
	if direct {
		flags |= disk.Direct
	} else if class == format.ClassSmall {
		flags |= disk.Appends
	}
	return s.createFileWith(class, direct, func(name string) (disk.File, error) { return s.opt.FS.OpenFile(name, flags) })
}

// createFileWith is createFile in the empty file that create returns.
func (s *Store) createFileWith(class format.Class, direct bool, create func(name string) (disk.File, error)) (*file, error) {
	id := s.opt.Clock.Volume()
	var salt [8]byte
	if _, err := rand.Read(salt[:]); err != nil {
		return nil, fmt.Errorf("volume %s: salt: %w", id, err)
	}
	h := format.VolumeHeader{Class: class, Cluster: s.opt.Cluster, Target: s.opt.Target, Mountpath: s.opt.Mountpath,
		Volume: id, Epoch: s.opt.Clock.Epoch(), Created: s.opt.Now(), Salt: binary.LittleEndian.Uint64(salt[:])}
	name := path.Join(s.volumesDir(), volumeFileName(id))
	w, err := create(name)
	if err != nil {
		return nil, s.diskError(fmt.Errorf("volume %s: create: %w", id, err))
	}
	f := newFile(s.handles, name, id, h.PlaceID(), class)
	if class == format.ClassCold {
		f.tombsSince = s.counters.unshadowed.Load()
	}
	f.row = volRow{State: StateOpen, Class: class, End: format.HeaderSize, IndexedTo: format.HeaderSize, LastUnix: s.date()}
	f.grouped = !direct
	err = f.data.Begin(w, &h, s.Space())
	if err == nil {
		err = s.opt.FS.SyncDir(s.volumesDir())
	}
	if err != nil {
		err = errors.Join(err, w.Close(), s.opt.FS.Remove(name))
		return nil, s.diskError(fmt.Errorf("volume %s: header: %w", id, err))
	}
	s.addFile(f)
	s.listDue.Store(true)
	s.wakeKeeper()
	return f, nil
}

// diskError gives what the disk says to a write a kind: fronts answer a full one with 507, and one that fails with 503, for
// another disk takes its place soon.
func (s *Store) diskError(err error) error {
	switch {
	case disk.IsFull(err):
		return fullError(s.opt.Mountpath, err)
	case errors.As(err, new(syscall.Errno)):
		return ais.Errorf(ais.Unavailable, "I/O error on mountpath %s: %w", s.opt.Mountpath, err)
	}
	return err
}

func fullError(mountpath ais.MountpathID, err error) error {
	return ais.NounErrorf(ais.Exhausted, ais.NounSpace, "mountpath %s is full: %w", mountpath, err)
}

// retireFile ends the appends to a volume that is full; the keeper seals it once all is indexed.
func (s *Store) retireFile(f *file) {
	f.data.Retire()
	s.wakeKeeper()
}

// poisoned takes a volume out of use after a failed write or sync: how far it may be trusted becomes
// a system record in another volume before anything else is written, so that a restart cannot take
// for acknowledged what the failed sync left behind. It is called by the small lane's goroutine.
func (s *Store) poisoned(f *file, cause error) error {
	limit := s.dropPoisoned(f, cause)
	if s.small.current == f {
		s.small.current = nil
	}
	if err := s.writeLimitHere(f, limit); err != nil {
		s.failWithoutLimit(f, errors.Join(cause, err))
	}
	return s.diskError(cause)
}

func (s *Store) failWithoutLimit(f *file, cause error) {
	s.fail(fmt.Errorf("volume %s failed and its limit cannot be written: %w", f.id, cause))
}

// truncatePoisoned removes what the page cache has and the disk may never get. The next opening would index that if
// the limit is not written. If the disk has left service already, disk.Abandonable has asked the kernel to drop those pages.
func (s *Store) truncatePoisoned(f *file, limit int64) {
	w, err := s.opt.FS.OpenFile(f.path, disk.ReadWrite)
	if err == nil {
		var size int64
		size, err = w.Size()
		if err == nil && size > limit { // zeros would hide that the file is too short
			err = w.Truncate(limit)
		}
		err = errors.Join(err, w.Close())
	}
	if err != nil {
		s.opt.Logger.Warn("cannot truncate a failed volume", "mountpath", s.opt.Mountpath, "volume", f.id, "err", err)
	}
}

// dropPoisoned cuts a volume at what is durable, and gives that offset.
func (s *Store) dropPoisoned(f *file, cause error) (limit int64) {
	limit = f.data.CutAtDurable(cause)
	s.truncatePoisoned(f, limit) // first, because the event takes the disk out of service
	s.event(Event{Kind: EventPoisoned, Volume: f.id, Offset: limit, Err: cause})
	return limit
}

// writeLimitHere writes and syncs a limit from the small lane's goroutine, into a new volume.
func (s *Store) writeLimitHere(f *file, limit int64) error {
	nf, err := s.createFile(format.ClassSmall, false)
	if err != nil {
		return err
	}
	o := s.systemOp(&format.System{Kind: format.SystemLimit, Volume: f.id, Offset: uint64(limit)})
	if err := nf.appendOps([]*op{o}, new(files.Group), s.volumeSize()); err != nil {
		s.dropPoisoned(nf, err)
		return err
	}
	if err := nf.data.SyncTo(nf.data.End()); err != nil {
		s.dropPoisoned(nf, err)
		return err
	}
	s.small.current = nf
	s.commits <- &unit{ops: []*op{o}}
	return nil
}

// systemOp forms a SYSTEM record.
func (s *Store) systemOp(y *format.System) *op { return s.systemOpAt(y, s.opt.Clock.LSN()) }

func (s *Store) systemOpAt(y *format.System, lsn ais.LSN) *op {
	o := &op{payload: format.AppendSystem(nil, y), done: make(chan error, 1)}
	o.rec = format.Record{Type: format.TypeSystem, Slot: y.Slot, LSN: lsn,
		Stored: format.StoredLen(len(o.payload)), Logical: format.LogicalLen(len(o.payload))}
	o.seal()
	return o
}

// seal hashes the payload and encodes the head; metadata and key are in place.
func (o *op) seal() {
	o.rec.PayloadHash, o.table = format.HashPayload(o.payload, o.table[:0])
	o.head = format.AppendHead(o.head[:0], &o.rec)
}

// submit hands an op to the small lane and waits until it is done.
func (s *Store) submit(o *op) error {
	select {
	case s.small.queue <- o:
	case <-s.finished:
		s.abandon(o)
		return errStopped()
	}
	select {
	case err := <-o.done:
		return err
	case <-s.finished:
		select {
		case err := <-o.done:
			return err
		default:
			return errStopped()
		}
	}
}

// writeSystem writes a system record through the small lane; it is synced and indexed on return.
func (s *Store) writeSystem(y *format.System) error { return s.submit(s.systemOp(y)) }

// poisonedElsewhere is poisoned for volumes that the small lane does not write: their limit goes
// through it.
func (s *Store) poisonedElsewhere(f *file, cause error) error {
	limit := s.dropPoisoned(f, cause)
	if err := s.writeSystem(&format.System{Kind: format.SystemLimit, Volume: f.id, Offset: uint64(limit)}); err != nil {
		s.failWithoutLimit(f, errors.Join(cause, err))
	}
	return s.diskError(cause)
}
