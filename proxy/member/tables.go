package member

import (
	"bytes"
	"context"
	"errors"
	"io"
	"sync"
	"sync/atomic"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/lru"
)

// At most largeScansMax scans at a time build a table of more than smallTableBytes. The others wait at that size.
const (
	smallTableBytes = 2 << 20
	largeScansMax   = 2
)

// loadsMax bounds the encoded tables in memory that come from the Store.
const loadsMax = 16

// Tables caches the tables of recently used shards. It is safe for concurrent use.
type Tables struct {
	// Both are optional, and are set before the first use.
	Store    Store
	NewSpill func() (Spill, error) // for the members of a tar.gz that a Room has no memory for

	cache      *lru.Cache[version, *Table]
	bytesMax   int64
	largeScans chan struct{}
	loads      chan struct{}
	roomBytes  atomic.Int64 // of all rooms

	mu       sync.Mutex
	scanning map[version]chan struct{} // closed when the scan has ended
}

// version identifies the content of a shard. An object that passes through from a remote has no stamp, but an ETag.
type version struct {
	bucket   ais.BucketID
	key      string
	created  ais.Stamp
	etag     ais.ETag
	size     int64
	modified int64
}

// NewTables returns an empty cache of at most bytesMax bytes, or of one larger table.
func NewTables(bytesMax int64) *Tables {
	return &Tables{cache: lru.New[version, *Table](bytesMax), bytesMax: bytesMax, largeScans: make(chan struct{}, largeScansMax),
		loads: make(chan struct{}, loadsMax), scanning: map[version]chan struct{}{}}
}

// of returns the table of a shard. Concurrent callers share one scan. A refusal is cached like a table.
func (ts *Tables) of(ctx context.Context, shard ais.ObjectReader) (*Table, error) {
	o := shard.Object()
	v := version{o.Bucket, o.Name, o.Created, o.Attributes.ETag, o.Size, o.ModifiedUnix}
	for {
		ts.mu.Lock() // a scan must not end between the two lookups
		if t, ok := ts.cache.Get(v); ok {
			ts.mu.Unlock()
			return t, t.refusal
		}
		ended, busy := ts.scanning[v]
		if !busy {
			ts.scanning[v] = make(chan struct{})
		}
		ts.mu.Unlock()
		if !busy {
			return ts.build(ctx, v, shard)
		}
		select {
		case <-ended:
		case <-ctx.Done():
			return nil, ais.Errorf(ais.Canceled, "wait for the members of %q: %w", o.Name, ctx.Err())
		}
	}
}

// build loads or scans a table. The other readers of the shard do not wait while it is saved.
func (ts *Tables) build(ctx context.Context, v version, shard ais.ObjectReader) (*Table, error) {
	end := sync.OnceFunc(func() {
		ts.mu.Lock()
		defer ts.mu.Unlock()
		close(ts.scanning[v])
		delete(ts.scanning, v)
	})
	defer end()
	storable := ts.Store != nil && v.size >= storedShardMin
	if storable {
		t := ts.load(ctx, shard)
		if t != nil {
			ts.add(v, t)
			return t, nil
		}
	}
	s := ts.newScan(ctx, shard)
	defer s.release()
	err := s.run()
	t := s.table
	switch {
	case s.source.err != nil:
		return nil, s.source.err
	case errors.Is(err, errNoArchive):
		t = &Table{refusal: ais.Errorf(ais.Invalid, "%q is not a tar, tar.gz or zip archive", v.key)}
	case err != nil:
		t = &Table{refusal: ais.Errorf(ais.Invalid, "cannot read the %s archive %q: %w", t.format, v.key, explain(err))}
	default:
		t.index()
	}
	ts.add(v, t)
	end()
	if storable && t.refusal == nil && s.source.read >= storedScanMin {
		ts.Store.Save(ctx, shard.Object(), t.encode())
	}
	return t, t.refusal
}

func (ts *Tables) add(v version, t *Table) {
	ts.cache.Add(v, t, min(t.bytes()+int64(len(v.key)), ts.bytesMax)) // otherwise each reader would build its own
}

// load returns nil unless the Store has a usable table.
func (ts *Tables) load(ctx context.Context, shard ais.ObjectReader) *Table {
	select {
	case ts.loads <- struct{}{}:
		defer func() { <-ts.loads }()
	case <-ctx.Done():
		return nil
	}
	s := ts.newScan(ctx, shard)
	defer s.release()
	if s.decode(ts.Store.Load(ctx, shard.Object())) != nil {
		return nil
	}
	s.table.index()
	return s.table
}

func (ts *Tables) newScan(ctx context.Context, shard ais.ObjectReader) *scan {
	return &scan{source: newSource(ctx, shard), table: &Table{}, largeScans: ts.largeScans}
}

var (
	errNoArchive = errors.New("not an archive")
	errTruncated = errors.New("it is truncated")
)

func explain(err error) error {
	if errors.Is(err, io.EOF) || errors.Is(err, io.ErrUnexpectedEOF) {
		return errTruncated
	}
	return err
}

// scan builds one table.
type scan struct {
	source     *source
	table      *Table
	seen       int // entries of any type
	largeScans chan struct{}
	large      bool // it holds a place in largeScans
}

func (s *scan) run() error {
	var block [tarBlock]byte
	n, _ := io.ReadFull(s.source, block[:]) // the source keeps an error of the store
	s.source.at = 0
	switch head := block[:n]; {
	case n == tarBlock && bytes.HasPrefix(head[tarMagicAt:], []byte("ustar")): // whatever its first name begins with
	case bytes.HasPrefix(head, []byte(gzipMagic)):
		s.table.setFormat(formatTarGzip)
		return s.tarGzip()
	case bytes.HasPrefix(head, []byte(zipLocalMagic)), bytes.HasPrefix(head, []byte(zipEndMagic)), bytes.HasPrefix(head, []byte(zip64EndMagic)):
		s.table.setFormat(formatZip)
		return s.zip()
	}
	return s.tar(s.source)
}

// count is called for every entry of the archive, and may wait.
func (s *scan) count() error {
	if s.seen++; s.seen > entriesMax {
		return errTooMany
	}
	if s.large || s.table.bytes() <= smallTableBytes {
		return nil
	}
	select {
	case s.largeScans <- struct{}{}:
		s.large = true
	case <-s.source.ctx.Done():
		s.source.err = ais.Errorf(ais.Canceled, "wait for other scans of large shards: %w", s.source.ctx.Err())
	}
	return s.source.err
}

func (s *scan) release() {
	s.source.release()
	if s.large {
		<-s.largeScans
	}
}
