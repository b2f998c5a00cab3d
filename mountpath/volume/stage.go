package volume

import (
	"cmp"
	"context"
	"io"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/bufpool"
	"github.com/ais/ais/mountpath/space"
	"github.com/ais/ais/mountpath/volume/format"
	"github.com/ais/ais/mountpath/volume/internal/files"
)

// stageBuffer holds a full extent: its head, its payload, its block table, padding.
const stageBuffer = ais.ExtentMax + largeAlign

// readPiece is how much of a body is read at once, so that whoever hashes it on the way, and the block
// hash here, find it in the cache.
const readPiece = 64 << 10

// syncEvery is how many extents a long body may have that are not yet durable and indexed: 64 MiB.
const syncEvery = 32

// Staged is the payload of one write on its way into extents. Nothing of it is visible until an entry
// names it. It is for one goroutine.
type Staged struct {
	s          *Store
	write      ais.WriteID
	bucket     ais.BucketID
	slot       ais.Slot
	size       int64
	saved      int64 // bytes, by compression
	sequence   uint32
	run        extentRun // not yet appended
	ops        []*op     // appended, not yet applied
	done       bool
	err        error // the store takes no more writes
	first      arrival
	coded      codedBody
	compresses bool
	tee        func(write ais.WriteID, record []byte, buffer *bufpool.Shared) error
}

// Stage begins the payload of an object (or part) of that name.
func (s *Store) Stage(bucket ais.BucketID, name string) *Staged {
	g := &Staged{s: s, write: s.opt.Clock.Write(), bucket: bucket, slot: s.opt.Slot(bucket, name), compresses: s.compresses(bucket)}
	if g.err = s.enter(); g.err != nil {
		g.done = true
		return g
	}
	s.writes.use(g.uses())
	return g
}

// StageLending is Stage for a body that other copies get too: tee is given each extent in wire form before it is
// appended here, and an error of it ends the body. tee may hold the record's buffer, and read the record after it has
// returned. The store then changes only the record's head.
func (s *Store) StageLending(bucket ais.BucketID, name string, tee func(write ais.WriteID, record []byte, buffer *bufpool.Shared) error) *Staged {
	g := s.Stage(bucket, name)
	g.tee = tee
	return g
}

// ReadFrom is Receive and then Sync: on success the bytes are durable.
func (g *Staged) ReadFrom(ctx context.Context, body io.Reader) (int64, error) {
	size, err := g.Receive(ctx, body)
	if err != nil {
		return size, err
	}
	return size, g.Sync()
}

// Receive stages the bytes of body to its end. No entry can name them before Sync. On failure, or if the
// entry is not written in the end, call Abort. Only io.EOF itself ends a body: an error that wraps it,
// as of a connection that was closed, is passed on.
func (g *Staged) Receive(ctx context.Context, body io.Reader) (int64, error) {
	if g.err != nil {
		return 0, g.err
	}
	for {
		more, err := g.extent(ctx, body)
		if err == nil {
			err = g.settleRun(ctx, more)
		}
		if err != nil || !more {
			return g.size, err
		}
		if len(g.ops) >= syncEvery {
			if err := g.Sync(); err != nil {
				return g.size, err
			}
		}
	}
}

// extent reads and appends one extent; more is false at the end of the body.
func (g *Staged) extent(ctx context.Context, body io.Reader) (more bool, err error) {
	s := g.s
	// The first piece is awaited in a small buffer: a client that sends nothing holds no large one.
	piece := s.buffers.pieces.Get().(*[readPiece]byte)
	defer s.buffers.pieces.Put(piece)
	first, err := fillPiece(body, piece[:])
	if err != nil && err != io.EOF {
		return false, err
	}
	if first == 0 {
		return false, nil
	}
	select {
	case s.buffers.receiving <- struct{}{}:
		defer func() { <-s.buffers.receiving }()
	default:
		if err == nil {
			spooled, e := s.spoolExtent(body, piece[:])
			if e != nil {
				return false, e
			}
			defer spooled.release()
			body, first = spooled, 0
		}
		if e := takeToken(ctx, s.buffers.received); e != nil {
			return false, e
		}
		defer func() { <-s.buffers.received }()
	}
	buffer, e := s.buffers.take(ctx)
	if e != nil {
		return false, e
	}
	buf := buffer.Bytes()
	r := format.Record{Type: format.TypeExtent, Slot: g.slot, Bucket: g.bucket, Write: g.write, Sequence: g.sequence}
	head := r.HeadLen()
	var hasher payloadHasher
	n := copy(buf[head:], piece[:first])
	hasher.advance(buf[head : head+n])
	for n < ais.ExtentMax && err == nil {
		var k int
		k, err = body.Read(buf[head+n : head+min(n+readPiece, ais.ExtentMax)])
		n += k
		hasher.advance(buf[head : head+n])
	}
	if err != nil && err != io.EOF {
		s.buffers.give(buffer)
		return false, err
	}
	payload := buf[head : head+n]
	if compressed := g.compress(payload); compressed != nil {
		payload, hasher = compressed, payloadHasher{}
		hasher.advance(payload)
	}
	r.Stored, r.Logical, r.LSN = format.StoredLen(len(payload)), format.LogicalLen(n), s.opt.Clock.LSN()
	r.PayloadHash = hasher.finish(payload)
	format.AppendHead(buf[:0], &r)
	end := head + len(payload)
	end += copy(buf[end:], hasher.table)
	clear(buf[end:files.Footprint(format.TypeExtent, format.ClassLarge, r.Size())])
	if run := g.openRun(ctx); run != nil {
		e = run.add(ctx, &r, buf)
		s.buffers.give(buffer)
	} else {
		e = g.replicate(&r, buffer, end)
	}
	if e != nil {
		return false, e
	}
	g.size += int64(n)
	g.sequence++
	return err == nil, nil
}

// replicate gives the extent that ends at end in buf, which is padded, to the tee and to the run. It takes over the buffer.
func (g *Staged) replicate(r *format.Record, buf *bufpool.Shared, end int) error {
	room, err := g.s.space.admit(space.Client, int64(r.Stored))
	defer room.Release()
	if err == nil && g.tee != nil {
		format.Place(buf.Bytes()[:r.HeadLen()], 0, 0, 0)
		err = g.tee(g.write, buf.Bytes()[:end], buf)
	}
	if err != nil {
		g.s.buffers.give(buf)
		return err
	}
	if g.first.lsn == 0 {
		g.first = arrival{r.Slot, r.Bucket, r.LSN}
	}
	// Only adopted extents are noted as staged when the first of their write is not here.
	o := &op{rec: *r, received: true, adopted: g.Coded() > 0}
	appended, err := g.run.add(g.s, bufferedExtent{o, buf})
	g.ops = append(g.ops, appended...)
	return err
}

// fillPiece reads until piece is full or body returns an error.
func fillPiece(body io.Reader, piece []byte) (n int, err error) {
	for n < len(piece) && err == nil {
		var k int
		k, err = body.Read(piece[n:])
		n += k
	}
	return n, err
}

// Sync makes what was received durable and indexes it.
func (g *Staged) Sync() error {
	appended, err := g.run.flush(g.s)
	g.ops = append(g.ops, appended...)
	if err != nil || len(g.ops) == 0 {
		return err
	}
	for _, o := range g.ops {
		if err := o.file.data.SyncTo(o.at.To); err != nil {
			return g.s.poisonedElsewhere(o.file, err)
		}
	}
	ops := g.ops
	g.ops = nil
	return g.s.apply(ops)
}

// apply has the committer apply synced records, and waits for it. The error is the first of one of them.
func (s *Store) apply(ops []*op) error {
	last := ops[len(ops)-1]
	last.done = make(chan error, 1)
	select {
	case s.commits <- &unit{ops: ops}:
	case <-s.finished:
		return errStopped()
	}
	select {
	case err := <-last.done:
		for _, o := range ops {
			if err == nil {
				err = o.err
			}
		}
		return err
	case <-s.finished:
		return errStopped()
	}
}

// Size is the bytes staged so far.
func (g *Staged) Size() int64 { return g.size }

// Saved is the bytes by which compression has shortened them.
func (g *Staged) Saved() int64 { return g.saved }

// part names the staged write for a COMMIT.
func (g *Staged) part() format.CommitPart {
	return format.CommitPart{Write: g.write, Extents: g.sequence, ExtentSize: ais.ExtentMax, Size: uint64(g.size)}
}

// Taken tells that an entry names the payload now, so that Abort does nothing.
func (g *Staged) Taken() {
	if !g.done {
		g.done = true
		g.coded.close()
		g.s.writes.unuse(g.uses(), false)
		g.s.leave()
	}
}

// uses names the write, so that nobody takes its extents out while the body comes.
func (g *Staged) uses() []writeOf { return []writeOf{{ID: g.write}} }

// Abort gives up what was staged, unless it was taken. It may be called at any time, and twice.
func (g *Staged) Abort() {
	if g.done {
		return
	}
	g.done = true
	defer g.s.leave()
	g.run.drop(g.s)
	g.coded.close()
	g.s.writes.unuse(g.uses(), false)
	if g.first.lsn == 0 && (g.sequence == 0 || g.coded.Coding != nil) { // nothing of it is in this store
		return
	}
	g.s.carried.settle(g.write)
	ops := g.ops
	g.ops = nil
	// An error means that the store has stopped; its next opening finds the extents unnamed.
	_ = g.s.giveUpWrite(writeOf{g.write, g.sequence}, ops, g.sequence > inlineReap)
}

// payloadHasher hashes a payload block by block while it grows.
type payloadHasher struct {
	table  []byte
	hashed int
	first  uint64
}

// advance hashes the blocks that have become whole; p is all of the payload so far.
func (h *payloadHasher) advance(p []byte) {
	for len(p)-h.hashed > ais.BlockSize {
		h.block(p[h.hashed : h.hashed+ais.BlockSize])
	}
}

func (h *payloadHasher) block(b []byte) {
	h.table = format.AppendTableEntry(h.table, b)
	h.hashed += len(b)
}

// finish hashes the rest and gives the payload hash; table is then the block table, empty where there
// is but one block.
func (h *payloadHasher) finish(p []byte) uint64 {
	if len(p) <= ais.BlockSize {
		h.table = nil
		return format.HashBlock(p)
	}
	if h.hashed < len(p) {
		h.block(p[h.hashed:])
	}
	return format.HashBlock(h.table)
}

// Write is the id under which the payload is staged.
func (g *Staged) Write() ais.WriteID { return g.write }

// Restage returns the payload of a write whose extents another target has sent. If some are missing, the error is of
// kind Precondition with the noun payload. The caller ends it with Taken.
func (s *Store) Restage(bucket ais.BucketID, name string, write ais.WriteID, size, saved int64) (*Staged, error) {
	g := &Staged{s: s, write: write, bucket: bucket, slot: s.opt.Slot(bucket, name), size: size, saved: saved, sequence: extentsOf(size)}
	if err := s.enter(); err != nil {
		return nil, err
	}
	missing := ais.NounErrorf(ais.Precondition, ais.NounPayload, "the payload of %q is incomplete on this mountpath", name)
	if !s.writes.use(g.uses()) {
		s.leave()
		return nil, missing
	}
	list, here, _, err := s.isHereOrCarried(writeOf{write, g.sequence})
	if err != nil || !here {
		g.Taken()
		return nil, cmp.Or(err, missing)
	}
	g.coded.list = list
	return g, nil
}

// Range names the staged extents.
func (g *Staged) Range() WriteRange { return WriteRange{g.write, g.sequence} }
