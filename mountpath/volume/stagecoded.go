package volume

import (
	"bytes"
	"cmp"
	"context"
	"io"
	"iter"
	"slices"

	"github.com/ais/ais"
	"github.com/ais/ais/mountpath/volume/format"
)

// Coding says how a body of known size is erasure-coded while it arrives.
type Coding struct {
	Size    int64 // of the body
	Data    int   // shards of a set
	SetSize int64 // the most payload of a set, which has at least one extent
	// Open begins a set for so many bytes of records. After an error the rest of the body is replicated.
	Open func(ctx context.Context, bytes int64) (Stripe, error)
	// Current reports whether the sets may still be used. If not, the whole body is replicated.
	Current func() bool
	// Unencrypted is as in ais.PutRequest.
	Unencrypted bool
}

// Stripe is a coded set that is being written. *erasure.StripeWriter is one, and describes the methods.
type Stripe interface {
	Volume() ais.VolumeID
	Write(ctx context.Context, p []byte) error
	Degraded() bool
	Finish(ctx context.Context) error
	Close()
}

const (
	stripeShardMax = 64 << 20 // bounds what is read back, while the client waits, after a holder has failed
	stripesMax     = 1024     // of one body: the client waits while the replicas index them
)

// codedBody is the first extents of a Staged, which are in coded sets instead of volumes.
type codedBody struct {
	*Coding
	sets    []*codedRun
	open    *codedRun    // the last of sets, until it is finished
	ended   bool         // further extents are replicated
	indexed bool         // the store has the locations
	list    *carriedList // of them, what the record must carry
}

// codedRun is the extents of one set.
type codedRun struct {
	Stripe
	first, end uint32  // sequence numbers
	extents    []piece // those written so far
	next       int64   // offset
	plain      bool    // Coding.Unencrypted
}

// Code has the body erasure-coded as far as the cluster can take complete sets. A nil Coding changes nothing. It must
// precede ReadFrom. Coded extents are not given to the tee: the replicas need Locations instead, and this store Index.
func (g *Staged) Code(c *Coding) { g.coded.Coding = c }

// Coded returns how many extents, from the first on, are in coded sets.
func (g *Staged) Coded() uint32 {
	if n := len(g.coded.sets); n > 0 {
		return g.coded.sets[n-1].end
	}
	return 0
}

// BeginCoding opens the first set before the body is read, and reports whether there is one.
func (g *Staged) BeginCoding(ctx context.Context) bool { return g.err == nil && g.openRun(ctx) != nil }

// openRun returns the set for the next extent, or nil if that is to be replicated.
func (g *Staged) openRun(ctx context.Context) *codedRun {
	c := &g.coded
	if c.Coding == nil || c.ended || c.open != nil || len(c.sets) == stripesMax {
		return c.open
	}
	// Sets of equal size, so that the last is not tiny. The tags of an encrypted body make no set of their own.
	left := c.Size - g.size
	full, most := max(1, left/ais.ExtentMax), max(1, min(c.SetSize, int64(c.Data)*min(g.s.ShardSize(), stripeShardMax))/ais.ExtentMax)
	if sets := (full + most - 1) / most; sets > 1 {
		left = full / sets * ais.ExtentMax
	}
	size := left / ais.ExtentMax * (&format.Record{Stored: ais.ExtentMax}).Size()
	if rest := left % ais.ExtentMax; rest > 0 {
		size += (&format.Record{Stored: format.StoredLen(rest)}).Size()
	}
	set, err := c.Open(ctx, size)
	if c.ended = err != nil; !c.ended {
		c.open = &codedRun{Stripe: set, first: g.sequence, end: g.sequence + extentsOf(left), next: headerEnd, plain: c.Unencrypted}
		c.sets = append(c.sets, c.open)
	}
	return c.open
}

// inSet reports whether the next extent continues a set.
func (c *codedBody) inSet() bool { return c.open != nil && len(c.open.extents) > 0 }

// end has the rest of the body replicated. The next extent must not continue a set.
func (c *codedBody) end() {
	if c.open != nil { // by BeginCoding
		c.open.Close()
		c.open, c.sets = nil, c.sets[:len(c.sets)-1]
	}
	c.ended = true
}

// add writes an extent, whose bytes are at the start of buf.
func (c *codedRun) add(ctx context.Context, r *format.Record, buf []byte) error {
	format.Place(buf[:r.HeadLen()], c.Volume(), c.next, uint64(c.next))
	c.extents = append(c.extents, piece{Shard: c.Volume(), Payload: c.next + int64(r.HeadLen()), Stored: uint32(r.Stored), Hash: r.PayloadHash, Size: int64(r.Stored)})
	c.next += r.Size()
	return c.writeRecord(ctx, r, buf[:r.Size()])
}

// settleRun finishes the open set once it is complete or has lost a holder. Only complete sets of the bucket's code stay.
func (g *Staged) settleRun(ctx context.Context, more bool) error {
	c := &g.coded
	if !more && c.Coding != nil && g.size < c.Size {
		return io.ErrUnexpectedEOF
	}
	if run := c.open; run != nil && (g.sequence == run.end || run.Degraded()) {
		c.open = nil
		if err := run.Finish(ctx); err != nil {
			return err
		}
		if run.Degraded() {
			if err := g.replicateRun(ctx); err != nil {
				return err
			}
		}
	}
	for !more && len(c.sets) > 0 && !c.Current() {
		if err := g.replicateRun(ctx); err != nil {
			return err
		}
	}
	return nil
}

// replicateRun reads the last set back, stages its extents as replicas, and gives the set up.
func (g *Staged) replicateRun(ctx context.Context) error {
	c := &g.coded
	run := c.sets[len(c.sets)-1]
	c.sets, c.ended = c.sets[:len(c.sets)-1], true
	defer run.Close()
	body := newLocatedReader(g.s.opt.Shards, run.extents)
	defer body.release()
	defer func(sequence uint32, size int64) { g.sequence, g.size = sequence, size }(g.sequence, g.size)
	g.sequence = run.first
	for range run.extents {
		if _, err := g.extent(ctx, body); err != nil {
			return err
		}
	}
	return g.Sync()
}

// Stored says that some store has a durable record that names the coded extents. The holders then need not be asked to
// check the sets, which would take a question to every target.
func (g *Staged) Stored() {
	for _, run := range g.coded.sets {
		set, ok := run.Stripe.(interface{ Keep() })
		if ok {
			set.Keep()
		}
	}
}

// close lets the sets go. Those that a store has indexed stay.
func (c *codedBody) close() {
	for _, run := range c.sets {
		run.Close()
	}
	c.sets, c.open = nil, nil
}

// locationsMagic begins a list of locations. The rest is REFERENCE records of one length, in wire form.
const locationsMagic = "ais-loc\n"

// Locations returns a list for TakeLocations for each coded set. It may run beside Sync, Index and itself.
func (g *Staged) Locations() iter.Seq[[]byte] {
	return func(yield func([]byte) bool) {
		for _, run := range g.coded.sets {
			list := []byte(locationsMagic)
			for i, x := range run.extents {
				r := format.Record{Type: format.TypeExtent, Slot: g.slot, Bucket: g.bucket, Write: g.write, Sequence: run.first + uint32(i),
					Stored: format.StoredLen(x.Stored), Logical: format.LogicalLen(x.Stored), PayloadHash: x.Hash}
				list = append(list, referenceTo(&r, place{Volume: x.Shard, Off: x.Payload - int64(r.HeadLen()), Size: r.Size()})...)
			}
			if !yield(list) {
				return
			}
		}
	}
}

// Index gives the locations of the coded extents to the body's own store, as TakeLocations does. No entry there can name
// it before.
func (g *Staged) Index(ctx context.Context) error {
	if g.coded.indexed {
		return nil
	}
	for list := range g.Locations() {
		if g.first.lsn == 0 {
			g.first = arrival{g.slot, g.bucket, g.s.opt.Clock.LSN()}
		}
		carried, err := g.s.takeLocations(ctx, g.write, list)
		if err != nil {
			return err
		}
		g.coded.list = cmp.Or(carried, g.coded.list)
	}
	g.coded.indexed = true
	return nil
}

// checkHere refuses a record that would name extents that the store has given up, has not synced, or knows nothing of.
func (g *Staged) checkHere() error {
	if g != nil && len(g.ops)+len(g.run.held) > 0 {
		return ais.Errorf(ais.Internal, "the extents of write %s are not synced", g.write)
	}
	if g != nil && g.s.isDead(g.first) {
		return ais.Errorf(ais.StaleMap, "slot %d was dropped from this mountpath while the body was being received", g.slot)
	}
	if g != nil && g.Coded() > 0 && !g.coded.indexed {
		return ais.Errorf(ais.StaleMap, "slot %d came to this node while the body was being received", g.slot)
	}
	return nil
}

// IsLocations reports whether b is a list from Staged.Locations.
func IsLocations(b []byte) bool { return bytes.HasPrefix(b, []byte(locationsMagic)) }

// TakeLocations stages the extents in a list from Staged.Locations. They are durable at the latest with their record.
// Their body is complete, so DropIdleWrites gives them up unless a record follows soon.
func (s *Store) TakeLocations(ctx context.Context, write ais.WriteID, list []byte) error {
	_, err := s.takeLocations(ctx, write, list)
	return err
}

func (s *Store) takeLocations(ctx context.Context, write ais.WriteID, list []byte) (*carriedList, error) {
	each := len(referenceTo(&format.Record{}, place{}))
	references := slices.Collect(slices.Chunk(bytes.TrimPrefix(list, []byte(locationsMagic)), each))
	s.writes.expect(write, s.opt.clusterNow())
	return s.takeCarried(ctx, write, references)
}
