package batch

import (
	"context"
	"errors"
	"io"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/proxy/gate"
	"github.com/ais/ais/proxy/member"
)

// EntriesMax is the most entries of one batch.
const EntriesMax = 10_000

// MissingPrefix precedes the default name of a placeholder.
const MissingPrefix = "__404__/"

// Entry names an object, or a member of it, or a range of either.
type Entry struct {
	Bucket string
	Key    string
	Member string // empty for the object itself
	Offset int64
	Length int64 // 0, or more than there is, reads to the end
}

// Name returns BUCKET/KEY or BUCKET/KEY/MEMBER.
func (e *Entry) Name() string {
	if e.Member == "" {
		return e.Bucket + "/" + e.Key
	}
	return e.Bucket + "/" + e.Key + "/" + e.Member
}

func (e *Entry) check() error {
	if e.Offset < 0 || e.Length < 0 {
		return ais.Errorf(ais.Invalid, "offset and length must not be negative")
	}
	if e.Member != "" {
		if err := member.CheckName(e.Member); err != nil {
			return err
		}
	}
	return ais.CheckName(e.Key)
}

// rangeSize returns how many bytes a range selects from content of a size.
func rangeSize(offset, length, size int64) (int64, error) {
	if offset < 0 || length < 0 || offset > 0 && offset >= size {
		return 0, ais.NounErrorf(ais.Invalid, "range", "offset %d is outside its %d bytes", offset, size)
	}
	if length == 0 {
		return size - offset, nil
	}
	return min(length, size-offset), nil
}

// Options adjust a batch.
type Options struct {
	// AllowMissing turns a missing object or member into an empty file. A missing bucket is still an error.
	AllowMissing bool
	// Name returns the name of an entry's file. If it is nil, that is Entry.Name, after MissingPrefix for a placeholder.
	Name func(entry int, missing bool) string
}

// Result describes the file of one entry.
type Result struct {
	Size    int64
	Missing bool
}

// Reader starts batches. It is safe for concurrent use.
type Reader struct {
	Members member.Reader
	Service *Service // if nil, all entries are read singly
}

// Batch is a batch that has begun.
type Batch struct {
	ctx     context.Context
	options Options
	entries []Entry
	access  *permits
	lanes   *lanes // nil without a Service
	singles singles
	out     tarWriter
	results []Result
	pending *content // the next entry, if Start has opened it
}

// content is an entry that is ready to be written.
type content struct {
	Result
	modified int64            // Unix milliseconds
	data     []byte           // from a lane, valid until the next entry is opened
	reader   ais.ObjectReader // or from a single read
	sizeMin  int64            // with which that was opened
}

// Start authorizes all entries, and reads the first MiB of the stream. Most failures are thus reported here, before a
// reply has begun. The batch uses c and entries until Close, which the caller must call unless Start fails.
func (r Reader) Start(ctx context.Context, c *gate.Caller, entries []Entry, o Options) (*Batch, error) {
	if len(entries) == 0 || len(entries) > EntriesMax {
		return nil, ais.Errorf(ais.Invalid, "a batch must have 1 to %d entries, not %d", EntriesMax, len(entries))
	}
	b := &Batch{ctx: ctx, options: o, entries: entries, access: newPermits(c, len(entries)), results: make([]Result, 0, len(entries))}
	b.access.gate.LogBatch(entries[0].Bucket, entries[0].Key, len(entries))
	b.singles = singles{members: r.Members, entries: entries, access: b.access}
	for i := range entries {
		if err := b.access.add(&entries[i]); err != nil {
			return nil, b.failure(i, err)
		}
	}
	if r.Service != nil {
		b.lanes = newLanes(ctx, r.Service, entries, b.access.permits)
	}
	b.out.open()
	if err := b.run(); err != nil {
		_ = b.Close() // the error that counts is err
		return nil, err
	}
	b.access.gate.Detach()
	return b, nil
}

// WriteTo writes the tar stream. After a failure, what it has written is a truncated archive that no reader accepts.
func (b *Batch) WriteTo(w io.Writer) (int64, error) {
	b.out.w = w
	if err := b.run(); err != nil {
		b.out.abort(err)
		return b.out.written, err
	}
	err := b.out.finish()
	return b.out.written, err
}

// Results returns a result for each entry that has been read: all of them after a successful WriteTo.
func (b *Batch) Results() []Result { return b.results }

// Close releases the batch. It may be called more than once.
func (b *Batch) Close() (err error) {
	if b.lanes != nil {
		b.lanes.stop()
	}
	if b.pending != nil && b.pending.reader != nil {
		err = b.pending.reader.Close()
	}
	b.pending = nil
	b.singles.close()
	b.out.release()
	return err
}

// run writes the remaining entries. Before the output has a writer, it stops at the first that does not fit in its buffer.
func (b *Batch) run() error {
	for i := len(b.results); i < len(b.entries); i++ {
		var c content
		if b.pending != nil {
			c, b.pending = *b.pending, nil
		} else if err := b.open(i, &c); err != nil {
			return b.failure(i, err)
		}
		if !b.out.accepts(c.Size) {
			b.pending = new(c)
			return nil
		}
		if err := b.write(i, &c); err != nil {
			if b.out.err != nil {
				return b.out.err
			}
			return b.failure(i, err)
		}
		b.singles.done(i)
		b.results = append(b.results, c.Result)
	}
	return nil
}

// EntryError says which entry has made a batch fail.
type EntryError struct {
	Entry int
	error
}

// Unwrap returns the error with its kind.
func (e *EntryError) Unwrap() error { return e.error }

func (b *Batch) failure(i int, err error) error {
	return &EntryError{i, ais.Errorf(ais.KindOf(err), "entry %d, %.1200q: %w", i, b.entries[i].Name(), err)}
}

func (b *Batch) open(i int, c *content) error {
	if err := b.ctx.Err(); err != nil {
		return ais.Errorf(ais.Canceled, "%w", err)
	}
	var it *item
	if b.lanes != nil {
		it, c.data = b.lanes.take(i)
	}
	if err := b.access.renew(time.Now()); err != nil {
		return err
	}
	if it != nil && (it.Status == statusRead || b.options.AllowMissing && it.missing()) {
		c.Result, c.modified = Result{Size: it.Size, Missing: it.missing()}, it.Modified
		switch decided, err := b.access.confirm(i, b.entries[i].Key, it); {
		case err != nil:
			return err
		case decided:
			b.lanes.service.grouped.Inc()
			return nil
		}
	}
	if b.lanes != nil {
		b.lanes.service.single.Inc()
	}
	var sizeMin int64
	if it != nil && it.Status == statusLarge {
		sizeMin = int64(b.lanes.replyBytes()) + 1
	}
	return b.openSingly(i, sizeMin, c)
}

func (b *Batch) openSingly(i int, sizeMin int64, c *content) error {
	e := &b.entries[i]
	r, err := b.singles.open(b.ctx, i, sizeMin)
	if b.options.AllowMissing && missingStatus(err) != statusFailed {
		*c = content{Result: Result{Missing: true}}
		return nil
	}
	if err != nil {
		return err
	}
	size, err := rangeSize(e.Offset, e.Length, r.Object().Size)
	if err != nil {
		_ = r.Close() // nothing was read
		return err
	}
	*c = content{Result: Result{Size: size}, modified: r.Object().ModifiedUnix, reader: r, sizeMin: sizeMin}
	return nil
}

func (b *Batch) write(i int, c *content) error {
	err := b.out.begin(b.name(i, c.Missing), c.Size, c.modified/1000)
	switch {
	case err != nil || c.Size == 0:
	case c.reader != nil:
		err = c.reader.WriteRange(b.ctx, &b.out, b.entries[i].Offset, c.Size)
		if b.mayResume(i, err) {
			err = b.resume(i, c, err)
		}
	default:
		_, err = b.out.Write(c.data)
	}
	if c.reader != nil {
		err = errors.Join(err, c.reader.Close())
	}
	if err == nil && b.out.left != 0 {
		return ais.Errorf(ais.Internal, "the store returned %d bytes too few", b.out.left)
	}
	return err
}

// mayResume reports whether a single read of a cached bucket has lost its node. Its reader continues only from a replica of
// the same copy, but the backend can give the same content again.
func (b *Batch) mayResume(i int, err error) bool {
	lost := ais.IsKind(err, ais.Unavailable) && ais.NounOf(err) != ais.NounBackend
	return lost && b.out.err == nil && b.access.permits[i].bucket.Cached()
}

// resume opens an entry again, and writes what is missing of it. It returns cause if the content is no longer the same.
func (b *Batch) resume(i int, c *content, cause error) error {
	was := *c.reader.Object()
	b.singles.release(i)
	r, err := b.singles.open(b.ctx, i, c.sizeMin)
	if err != nil {
		return cause
	}
	defer func() { _ = r.Close() }() // it was only read
	if now := r.Object(); now.Attributes.ETag != was.Attributes.ETag || now.Size != was.Size || now.ModifiedUnix != was.ModifiedUnix {
		return cause
	}
	return r.WriteRange(b.ctx, &b.out, b.entries[i].Offset+c.Size-b.out.left, b.out.left)
}

func (b *Batch) name(i int, missing bool) string {
	switch {
	case b.options.Name != nil:
		return b.options.Name(i, missing)
	case missing:
		return MissingPrefix + b.entries[i].Name()
	}
	return b.entries[i].Name()
}
