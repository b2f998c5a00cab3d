package chunk

import (
	"context"
	"slices"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
)

// A discard and a query of the allocation status may leave out a chunk that has no layer, unless a write that began earlier
// can still give it one. A listing of the device's keys shows the first. The owner's history shows the second:
//
//	a write that is                     is found in
//	acknowledged                        the listing
//	the owner's, running or failed      the doubts, where the owner counts it
//	an earlier owner's, and admitted    the doubts, once its home has been surveyed
//	an earlier owner's, on its way      nowhere: a surveyed home refuses it
//
// The order of the steps matters. A write enters the listing before it leaves the doubts, so the doubts are read first.
// For example, chunk 7 is being written while the chunks 0 to 99 are discarded. The doubts have 7, and the listing has
// 3 and 40. The discard locks 3, 7 and 40. Had it listed first, the write could have ended in between, and be in neither.

// listMax is how long a page of a listing may take. A silent target therefore delays the chunks of others only briefly.
const listMax = 2 * time.Second

// Listing is what an owner needs to leave out the chunks that do not exist.
type Listing struct {
	// List returns a complete page of a bucket's keys on all targets, under this node's map.
	List func(context.Context, *ais.ListRequest) (*ais.ListPage, error)
	// CatchUp returns when this node has applied what the primary had applied at the call.
	CatchUp func() error
	// Above is the number of chunks up to which visiting each costs less than a listing.
	Above int
}

// scan divides a range into growing parts, so that the work stays in proportion to what is found.
type scan struct {
	disk        *Disk
	offset, end int64 // what remains, in bytes
	batch       int   // the most chunks of the next part, or the most keys if it is listed
	distrusted  bool  // a listing was not to be had, and is not tried again
}

func (k *Disk) scan(offset, length int64) *scan {
	return &scan{disk: k, offset: offset, end: offset + length, batch: max(k.client.Listing.Above, 1)}
}

func (s *scan) done() bool { return s.offset == s.end }

// next returns the ops of the next part in order. With sparse it may leave out chunks that do not exist, and even return none.
func (s *scan) next(ctx context.Context, sparse bool) []op {
	k := s.disk
	first, last := uint32(s.offset/k.chunkSize), uint32((s.end-1)/k.chunkSize)
	remaining := int(last-first) + 1
	batch := min(s.batch, remaining)
	s.batch = min(4*s.batch, opsMax)
	if sparse && !s.distrusted && remaining > k.client.Listing.Above {
		if chunks, reached, ok := k.possible(ctx, first, last, batch); ok {
			return s.take(chunks, reached)
		}
		s.distrusted = true
	}
	from := s.offset
	s.pass(first + uint32(batch-1))
	return k.split(from, s.offset-from)
}

// take returns the ops of some chunks, and passes all others up to reached.
func (s *scan) take(chunks []uint32, reached uint32) []op {
	size := s.disk.chunkSize
	ops := make([]op, len(chunks))
	for i, chunk := range chunks {
		start := int64(chunk) * size
		from, to := max(start, s.offset), min(start+size, s.end)
		ops[i] = op{Chunk: chunk, Offset: uint32(from - start), Length: uint32(to - from)}
	}
	s.pass(reached)
	return ops
}

// pass moves behind a chunk.
func (s *scan) pass(chunk uint32) { s.offset = min((int64(chunk)+1)*s.disk.chunkSize, s.end) }

// possible returns, in order, the chunks from first to reached that exist or may come to exist by an earlier write. It lists
// at most limit keys, so reached can be less than last. It reports false unless the result is certainly complete.
func (k *Disk) possible(ctx context.Context, first, last uint32, limit int) (chunks []uint32, reached uint32, ok bool) {
	m := k.client.State.Map()
	if m.Settled() != m.Version() || !k.history.heardAll(m) {
		return nil, 0, false
	}
	doubted := k.history.doubts.within(first, last)
	listed, reached, err := k.list(ctx, first, last, limit)
	if err != nil || !k.unchanged(ctx, m) {
		return nil, 0, false // the homes will say what is wrong, if anything is
	}
	chunks = slices.DeleteFunc(append(listed, doubted...), func(chunk uint32) bool { return chunk > reached })
	slices.Sort(chunks)
	chunks = slices.Compact(chunks)
	if len(chunks) > opsMax { // a long range has many chunks of each class that is in doubt
		return chunks[:opsMax], chunks[opsMax-1], true
	}
	return chunks, reached, true
}

// list returns one page of the chunks that have a layer. The page begins at first, is complete up to reached, and may go on
// beyond last.
func (k *Disk) list(ctx context.Context, first, last uint32, limit int) (chunks []uint32, reached uint32, err error) {
	q := &ais.ListRequest{Prefix: commonPrefix(keyOf(first), keyOf(last)), Limit: min(limit, ais.ListLimitMax)}
	if q.Bucket, err = bucketOf(k.client.State, k.owner.id); err != nil {
		return nil, 0, err
	}
	if first > 0 {
		q.After = keyOf(first - 1)
	}
	ctx, cancel := context.WithTimeout(ctx, listMax)
	defer cancel()
	page, err := k.client.Listing.List(ctx, q)
	if err != nil {
		return nil, 0, err
	}
	chunks = make([]uint32, len(page.Entries))
	for i := range page.Entries {
		if chunks[i], err = chunkOf(page.Entries[i].Name); err != nil {
			return nil, 0, err
		}
	}
	if !page.Truncated {
		return chunks, last, nil
	}
	reached, err = chunkOf(page.Next)
	if err != nil || reached < first {
		return nil, 0, ais.Errorf(ais.Internal, "a page of chunks from %s ends at %.100q", keyOf(first), page.Next)
	}
	return chunks, min(reached, last), nil
}

func commonPrefix(a, b string) string {
	n := 0
	for n < len(a) && a[n] == b[n] {
		n++
	}
	return a[:n]
}

// unchanged reports whether a listing that has just ended was made under a map, and whether the homes would have admitted
// a request meanwhile. A listing passes no fence: it would show the chunks of a removed snapshot, or lost ones, as absent.
func (k *Disk) unchanged(ctx context.Context, m *cmap.Map) bool {
	state := k.client.State
	if k.client.Listing.CatchUp() != nil || state.Lease() != nil || state.Map().Version() != m.Version() {
		return false
	}
	d, err := k.owner.current(ctx)
	if err != nil || d.Offline != "" {
		return false
	}
	return !k.base.Frozen || d.HasSnapshotIn(k.base.Layer, k.base.Layer+1)
}
