package erasure

import (
	"cmp"
	"context"
	"math/rand/v2"
	"slices"
	"sync"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap/invariant"
	"github.com/ais/ais/internal/bufpool"
	"github.com/ais/ais/internal/disk/disktime"
	"github.com/ais/ais/mountpath/shard"
	"github.com/ais/ais/mountpath/space"
	"github.com/ais/ais/target/erasure/spread"
	"github.com/ais/ais/target/pacing"
)

// purpose is why a shard is written. The numbers are part of the protocol.
type purpose uint8

const (
	forEncoding  purpose = iota + 1 // a new set that frees more than it takes
	forRecoding                     // any other new set
	forMoving                       // to a node that has a disk for it
	forRepair                       // it is lost or has to leave, so any disk is better than none
	forLevelling                    // to a disk that is as safe, and emptier
	forArrival                      // a new set of a body that a client is sending
)

func (p purpose) valid() bool { return p >= forEncoding && p <= forArrival }

// readsBack reports whether a shard is verified on the disk. That is so where a whole set replaces data that is stored.
// Parity covers a single shard that a disk has written wrongly, and inspection finds it.
func (p purpose) readsBack() bool { return p == forEncoding || p == forRecoding }

// claim returns the priority of the space for a purpose, and the name under which a shortage is shown.
func (p purpose) claim() (space.Priority, string) {
	switch p {
	case forEncoding:
		return space.Reclaim, "erasure coding"
	case forRecoding:
		return space.Restore, "recoding"
	case forArrival:
		return space.Client, "a write"
	case forLevelling:
		return space.Client, "balancing shards"
	}
	return space.Restore, "moving or rebuilding a shard"
}

// held returns the intact shards of a set on each shelf, and those that are here only damaged. It does not miss a shard
// that moves between two shelves meanwhile.
func (s *Sets) held(shelves []Shelf, set ais.SetID) (intact []uint32, damaged uint32) {
	intact = make([]uint32, len(shelves))
	for {
		shifts, whole, hurt := s.shifts.Load(), uint32(0), uint32(0)
		for i := range shelves {
			intact[i], damaged = shelves[i].Folder.Of(set)
			whole, hurt = whole|intact[i], hurt|damaged
		}
		if s.shifts.Load() == shifts {
			return intact, hurt &^ whole
		}
	}
}

// bytesOf is the size of the files of a set, or 0 if none is here.
func (s *Sets) bytesOf(set ais.SetID) (bytes int64) {
	k, m, _ := set.Shape()
	for _, shelf := range *s.shelves.Load() {
		intact, damaged := shelf.Folder.Of(set)
		for i := range k + m {
			if (intact|damaged)>>i&1 != 0 {
				bytes = max(bytes, shelf.Folder.Size(set.Volume(i)))
			}
		}
	}
	return bytes
}

func refresh(shelves []Shelf) {
	for _, shelf := range shelves {
		_ = shelf.Folder.Space().Refresh() // the last figures serve, and a write reports the error
	}
}

// hotShare is the part of a disk that shards leave to new objects while other nodes have more. The map gives small
// nodes more than their share of shards, and the first full disk refuses writes.
const hotShare = 10

// describe returns the shelves without their shards. It does not use the disks.
func describe(shelves []Shelf, why purpose) []diskState {
	priority, _ := why.claim()
	disks := make([]diskState, len(shelves))
	for i, shelf := range shelves {
		disks[i] = diskState{Dir: shelf.Folder.Dir(), Filesystem: filesystemOf(shelves, i), Leaving: shelf.Leaving,
			Room: shelf.Folder.RoomFor(priority), Ample: shelf.Folder.RoomFor(space.Client) - shelf.Folder.Space().Total()/hotShare}
		if account := shelf.Folder.Space(); shelf.BesideLost && priority == space.Restore {
			spare := account.Room(space.Client) - space.HeadroomOf(account.Total())
			disks[i].Room = min(disks[i].Room, max(0, spare))
		}
		if shelf.Closed {
			disks[i].Closed = true
			disks[i].Room = 0
			disks[i].Ample = 0
		}
	}
	return disks
}

// filesystemOf returns the position of the first shelf that fails together with one.
func filesystemOf(shelves []Shelf, at int) int {
	if shelves[at].Filesystem == "" {
		return at
	}
	return slices.IndexFunc(shelves, func(o Shelf) bool { return o.Filesystem == shelves[at].Filesystem })
}

// disks returns the shelves as they are for a set, with the shards that are being written. s.mu is held, so that two
// writers cannot both find a disk free.
func (s *Sets) disks(shelves []Shelf, set ais.SetID, bytes int64, why purpose) []spread.Disk {
	intact, _ := s.held(shelves, set)
	disks := make([]spread.Disk, len(shelves))
	for i, d := range describe(shelves, why) {
		disks[i] = d.with(intact[i], bytes)
		disks[i].Used, disks[i].Size = shelves[i].Folder.Bytes(), shelves[i].Folder.Space().Total()
		for v, at := range s.placing {
			if of, number := v.Shard(); at == shelves[i].Mountpath {
				if disks[i].Used += bytes; of == set {
					disks[i].Shards |= 1 << number
				}
			}
		}
	}
	return disks
}

// create begins a shard that comes to this node.
func (s *Sets) create(class disktime.Class, o order) (sink, error) {
	set, i := o.volume.Shard()
	if _, _, err := shapeOf(set); err != nil {
		return nil, err
	}
	return s.begin(class, o, func(disks []spread.Disk, bytes int64) (int, error) {
		at := spread.Pick(disks, i, bytes, o.purpose != forRepair)
		switch {
		case at < 0:
			return 0, ais.Errorf(ais.Unavailable, "no mountpath of node %v can store a shard", s.opt.Self)
		case slices.ContainsFunc(disks, func(d spread.Disk) bool { return !d.Leaving && d.Shards>>i&1 != 0 }):
			return 0, ais.Errorf(ais.Exists, "shard %s is already on this node", o.volume)
		case (o.purpose == forEncoding || o.purpose == forRecoding || o.purpose == forArrival) && !spread.Vacant(disks):
			return 0, ais.Errorf(ais.Unavailable, "every mountpath of node %v has a shard of coded set %s already", s.opt.Self, set)
		}
		return at, nil
	})
}

// begin begins a shard on the shelf that choose names. choose runs under s.mu.
func (s *Sets) begin(class disktime.Class, o order, choose func(disks []spread.Disk, bytes int64) (int, error)) (sink, error) {
	set, _ := o.volume.Shard()
	shelves, bytes := *s.shelves.Load(), (&shard.Header{Size: o.size}).FileSize()
	refresh(shelves)
	s.mu.Lock()
	disks := s.disks(shelves, set, bytes, o.purpose)
	at, err := choose(disks, bytes)
	if err == nil && disks[at].Room == spread.Full { // at once, or other writers would take the disk for occupied
		err = ais.Errorf(ais.Exhausted, "no space for a shard of %d bytes on %s", bytes, shelves[at].Folder.Dir())
	}
	if _, placing := s.placing[o.volume]; placing {
		err = ais.Errorf(ais.Exists, "shard %s is being written on this node", o.volume)
	}
	if err == nil {
		s.placing[o.volume] = shelves[at].Mountpath
	}
	s.mu.Unlock()
	if err != nil {
		return nil, err
	}
	w := &hereSink{done: sync.OnceFunc(func() {
		s.mu.Lock()
		defer s.mu.Unlock()
		delete(s.placing, o.volume)
	})}
	priority, who := o.purpose.claim()
	if w.file, err = shelves[at].Folder.CreateFor(priority, who, o.volume, o.size); err != nil {
		w.done()
		return nil, err
	}
	if o.purpose == forEncoding && shelves[at].Folder.Space().NearlyFull() { // clients wait for what it frees
		class = disktime.Client
	}
	w.file.As(class)
	if !o.purpose.readsBack() {
		w.file.LikeReplica()
	}
	if o.purpose == forArrival {
		w.file.OfNewSet()
	}
	return w, nil
}

// hereSink writes a shard on this node.
type hereSink struct {
	file *shard.Writer
	done func()
}

func (h *hereSink) Write(_ context.Context, p []byte) error { return h.file.Take(p) }

func (h *hereSink) Expect(checksum uint64) { h.file.Expect(checksum) }

func (h *hereSink) Finish(ctx context.Context) error {
	defer h.done()
	return h.file.Finish(ctx)
}

func (h *hereSink) Abort() {
	defer h.done()
	h.file.Abort()
}

// keeper is spread.Keep or spread.Level.
type keeper func(disks []spread.Disk, shard int, bytes int64) int

// misplaced returns the shards of a set that are on another shelf than keep names, or on one that is leaving.
func (s *Sets) misplaced(set ais.SetID, keep keeper, why purpose) (shards []int) {
	shelves, bytes := *s.shelves.Load(), s.bytesOf(set)
	s.mu.Lock()
	disks := s.disks(shelves, set, bytes, why)
	s.mu.Unlock()
	var wrong uint32
	k, m, _ := set.Shape()
	for at, shelf := range shelves {
		intact, damaged := shelf.Folder.Of(set)
		for i := range k + m {
			if (intact|damaged)>>i&1 == 0 || wrong>>i&1 != 0 {
				continue
			}
			if to := keep(disks, i, bytes); shelf.Leaving || to >= 0 && to != at {
				wrong, shards = wrong|1<<i, append(shards, i)
			}
		}
	}
	return shards
}

// untidy reports whether a shard of a set is here twice, has to leave its mountpath, or would be safer on another.
func (s *Sets) untidy(set ais.SetID) bool { return len(s.misplaced(set, spread.Keep, forRepair)) > 0 }

// settleHere has each shard of a set that is here lie once, on the shelf that keep names.
func (s *Sets) settleHere(ctx context.Context, set ais.SetID, keep keeper, why purpose) (failed error) {
	for _, i := range s.misplaced(set, keep, why) {
		failed = cmp.Or(failed, s.shift(ctx, set.Volume(i), keep, why))
	}
	return failed
}

// shift copies a shard to the shelf that keep names, unless it is there, and then removes it from all others.
func (s *Sets) shift(ctx context.Context, v ais.VolumeID, keep keeper, why purpose) error {
	set, i := v.Shard()
	shelves, bytes := *s.shelves.Load(), s.bytesOf(set)
	refresh(shelves)
	s.mu.Lock()
	disks := s.disks(shelves, set, bytes, why)
	s.mu.Unlock()
	at := keep(disks, i, bytes)
	if at < 0 {
		return nil // it is damaged, and stays until it is rebuilt
	}
	if disks[at].Leaving {
		return ais.Errorf(ais.Exhausted, "shard %s cannot leave %s: no other mountpath has room for %d bytes", v, shelves[at].Folder.Dir(), bytes)
	}
	copied := disks[at].Shards>>i&1 == 0
	if copied {
		err := s.bring(ctx, v, func(_ context.Context, size int64) (sink, error) {
			return s.begin(disktime.Of(ctx), order{v, size, why}, func(now []spread.Disk, bytes int64) (int, error) {
				if !slices.Equal(*s.shelves.Load(), shelves) || len(now) != len(shelves) {
					return 0, ais.Errorf(ais.Unavailable, "the mountpaths changed while shard %s was to move", v)
				}
				at = keep(now, i, bytes) // other moves may have begun since
				if at < 0 || now[at].Shards>>i&1 != 0 {
					return 0, ais.Errorf(ais.Unavailable, "shard %s has no better mountpath any more", v)
				}
				return at, nil
			})
		})
		if err != nil {
			return err
		}
	}
	if intact, _ := shelves[at].Folder.Of(set); intact>>i&1 == 0 {
		return nil // another writer has not finished it yet
	}
	duplicate := func(other Shelf) bool { return other.Folder != shelves[at].Folder && other.Folder.Has(v) }
	if !slices.ContainsFunc(shelves, duplicate) {
		return nil // another shard of its set has moved instead
	}
	if !copied { // it may be the damaged one, since a restart can forget damage
		if err := s.verifyKept(ctx, shelves[at], v); err != nil {
			return err
		}
	}
	s.shifts.Add(1)
	for other, shelf := range shelves {
		if other == at || !shelf.Folder.Has(v) {
			continue
		}
		if err := invariant.Assert(s.log, shelf.Folder != shelves[at].Folder, "a shard leaves a disk only for a copy on another", "shard", v); err != nil {
			return err
		}
		remove := shelf.Folder.Retire
		if shelf.Leaving { // nothing would remove the file later
			remove = shelf.Folder.Remove
		}
		if err := remove(v); err != nil {
			return err
		}
		invariant.Mark(s.log, invariant.Event{Step: invariant.ShardShifted, Volume: v, Map: s.opt.Map()})
	}
	return nil
}

// verifyKept verifies the copy of a shard that is to stay. If it is damaged, the next review keeps another.
func (s *Sets) verifyKept(ctx context.Context, shelf Shelf, v ais.VolumeID) error {
	err := shelf.Folder.Verify(ctx, v, nil)
	if err != nil && shelf.Folder.Damaged(v) {
		s.log.Warn("a shard is damaged", "shard", v, "mountpath", shelf.Mountpath, "err", err)
		s.hurtSet(v)
	}
	return err
}

// verifyAt has a node read its copy of a shard that is here too. That node then knows if it is damaged.
func (s *Sets) verifyAt(ctx context.Context, holder ais.NodeID, v ais.VolumeID) error {
	shelf, ok := s.shelfOf(v)
	if !ok {
		return nil
	}
	header, err := shelf.Folder.HeaderAs(disktime.Of(ctx), v)
	if shelf.Folder.Damaged(v) {
		return nil // nothing intact is given up
	}
	if err != nil {
		return err
	}
	ctx = s.moving(ctx)
	for off := int64(0); off < header.Size; off += spanMost {
		began := time.Now()
		size := min(header.Size-off, spanMost)
		b, err := s.fetchFrom(ctx, holder, span{v, shard.HeaderSize + off, int(size)}, nil)
		if err != nil {
			return err
		}
		bufpool.Put(b)
		if err := s.draw(ctx, pacing.Step{Began: began, Bytes: size}, size); err != nil {
			return err
		}
	}
	return nil
}

// level moves shards between the disks here until these hold them in proportion to their size. It gives way to all
// other work, and at the given time. It reports whether it has come to the end.
//
// ok-to-stop waits for every move but these, so none is made for a set that may lack a shard.
func (s *Sets) level(ctx context.Context, until time.Time) bool {
	if !calm(s.opt.Map()) || s.backlog.overflowed(true) || s.backlog.missesLosses() { // the backlog does not list all such sets
		return false
	}
	shelves := *s.shelves.Load()
	for _, shelf := range shelves {
		shelf.Folder.Measure()
	}
	refresh(shelves)
	ctx = disktime.With(ctx, disktime.Move)
	interrupted := func() bool { return len(s.work) > 0 || time.Now().After(until) || ctx.Err() != nil }
	for _, shelf := range shelves {
		if overfilled(shelves, shelf) && !s.levelShelf(ctx, shelf, interrupted) {
			return false
		}
	}
	return true
}

// overfilled reports whether spread.Level could move any shard off a shelf for balance.
func overfilled(shelves []Shelf, from Shelf) bool {
	load := func(shelf Shelf) *spread.Disk {
		return &spread.Disk{Used: shelf.Folder.Bytes(), Size: shelf.Folder.Space().Total()}
	}
	return slices.ContainsFunc(shelves, func(to Shelf) bool { return !to.Leaving && !to.Closed && load(to).Emptier(load(from), 0) })
}

// levelShelf is level for one shelf. Ids are random, so it ends once a page of sets has none that could move. A large
// shelf is entered anywhere, because those that stay would otherwise gather at its beginning.
func (s *Sets) levelShelf(ctx context.Context, shelf Shelf, interrupted func() bool) bool {
	var next ais.SetID
	if shelf.Folder.Len() > setsAtOnce {
		next = ais.MakeSetID(rand.Uint64(), 1, 1)
	}
	batch := min(1+shelf.Folder.Len()/levelShare, setsAtOnce)
	for left, fruitless := shelf.Folder.Len(), 0; left > 0 && fruitless < setsAtOnce; left -= batch {
		var sets []ais.SetID
		sets, next = pageOfSets([]Shelf{shelf}, next, batch)
		select {
		case s.tending <- struct{}{}:
		case <-ctx.Done():
			return false
		}
		fruitless += len(sets)
		if s.levelSome(ctx, sets, interrupted) {
			fruitless = 0
		}
		<-s.tending
		if interrupted() {
			return false
		}
	}
	return true
}

// levelSome reports whether there was a shard to move.
func (s *Sets) levelSome(ctx context.Context, sets []ais.SetID, interrupted func() bool) bool {
	sets = slices.DeleteFunc(sets, func(set ais.SetID) bool {
		return s.backlog.lists(set) || len(s.misplaced(set, spread.Level, forLevelling)) == 0
	})
	s.sortByAge(sets)
	move := func(set ais.SetID) error { return s.settleHere(ctx, set, spread.Level, forLevelling) }
	if _, err := s.transfer(ctx, localSlots, sets, interrupted, move); err != nil && ctx.Err() == nil {
		s.log.Debug("a shard stays on its disk", "err", err)
	}
	return len(sets) > 0
}

// levelShare bounds the part of a disk's shards that level moves at once. They count for that disk until they have
// left, and the error has to stay below the unevenness that spread.Level accepts.
const levelShare = 16
