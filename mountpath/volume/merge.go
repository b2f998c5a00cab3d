package volume

import (
	"cmp"
	"context"
	"slices"
	"sync/atomic"

	"github.com/ais/ais"
	"github.com/ais/ais/mountpath/volume/format"
)

// runMax bounds the stretch of a shard that a Merge reads at once, unless one record is longer.
const runMax = 128 << 10

// referencesKept bounds the bytes of references that a Merge keeps from reading its records. That is enough for 100,000
// records with short keys. The heads of any others are read a second time.
const referencesKept = 24 << 20

// ShardRecord locates a record in a data shard.
type ShardRecord struct {
	Shard     ais.VolumeID
	Off, Size int64
	HeadLen   int32
	Slot      ais.Slot
}

// Merge lays out a new coded set from records of other sets. It reads them from their shards, so it needs no store.
// Its methods are safe for concurrent use.
type Merge struct {
	shards Shards
	set    ais.SetID
	bodies [][]run
	fill   bodyFill
	last   []recent
	kept   atomic.Int64 // bytes of references that runs have asked to keep
}

// run is a sequence of records that are close together in one shard, and adjacent in the new one.
type run struct {
	records  []ShardRecord
	to, size int64
	// references is those of all records, or nil. The lock of the body's recent guards it.
	references []Packed
}

// NewMerge lays out a set. It sorts the records and keeps them; a record may be given more than once.
func NewMerge(shards Shards, set ais.SetID, records []ShardRecord) *Merge {
	slices.SortFunc(records, func(a, b ShardRecord) int { return cmp.Or(cmp.Compare(a.Shard, b.Shard), cmp.Compare(a.Off, b.Off)) })
	data, _, _ := set.Shape()
	m := &Merge{shards: shards, set: set, bodies: make([][]run, data), fill: make(bodyFill, data), last: make([]recent, data)}
	runs := runsOf(records, data)
	slices.SortStableFunc(runs, func(a, b run) int { return cmp.Compare(b.size, a.size) })
	for _, r := range runs {
		body := m.fill.add(r.size)
		r.to = headerEnd + m.fill[body] - r.size
		m.bodies[body] = append(m.bodies[body], r)
	}
	return m
}

// runsOf groups sorted records. Runs are short enough to fill so many bodies evenly.
func runsOf(sorted []ShardRecord, bodies int) (runs []run) {
	records, total := make([]ShardRecord, 0, len(sorted)), int64(0)
	for i, x := range sorted {
		if i == 0 || x.Shard != sorted[i-1].Shard || x.Off != sorted[i-1].Off {
			records, total = append(records, x), total+x.Size
		}
	}
	reach := min(runMax, total/int64(64*bodies))
	for len(records) > 0 {
		first, n, size := records[0], 1, records[0].Size
		for ; n < len(records) && records[n].Shard == first.Shard && records[n].Off+records[n].Size-first.Off <= reach; n++ {
			size += records[n].Size
		}
		runs, records = append(runs, run{records: records[:n], size: size}), records[n:]
	}
	return runs
}

// Set is the id of the new set.
func (m *Merge) Set() ais.SetID { return m.set }

// Bytes is the size of the records.
func (m *Merge) Bytes() int64 { return m.fill.total() }

// Size is the size of each body.
func (m *Merge) Size() int64 { return m.fill.size() }

// Even reports whether the bodies have little padding.
func (m *Merge) Even() bool { return m.fill.even() }

// Records is the number of records.
func (m *Merge) Records() (n int) {
	for _, body := range m.bodies {
		for _, r := range body {
			n += len(r.records)
		}
	}
	return n
}

// ReadAt is like Plan.ReadAt.
func (m *Merge) ReadAt(shard int, b []byte, off int64) error {
	if shard < 0 || shard >= len(m.bodies) || off < headerEnd || off+int64(len(b)) > headerEnd+m.Size() {
		return ais.Errorf(ais.Invalid, "%d bytes at offset %d of shard %d are outside the plan", len(b), off, shard)
	}
	body, last := m.bodies[shard], &m.last[shard]
	last.Lock()
	defer last.Unlock()
	i, _ := slices.BinarySearchFunc(body, off+1, func(r run, end int64) int { return cmp.Compare(r.to+r.size, end) })
	for ; i < len(body) && len(b) > 0; i++ {
		if last.to != body[i].to {
			if err := m.load(shard, &body[i], last); err != nil {
				return err
			}
		}
		n := copy(b, last.buf[off-last.to:])
		b, off = b[n:], off+int64(n)
	}
	clear(b)
	return nil
}

// load reads a run, verifies its records, and closes the gaps between them.
func (m *Merge) load(shard int, r *run, into *recent) (err error) {
	into.to = 0
	end := int64(0)
	var references []Packed
	into.buf, err = m.read(r, into.buf, true, func(x *ShardRecord, rec *format.Record, b []byte, to int64) error {
		if err := format.VerifyPayload(rec, b[x.HeadLen:]); err != nil {
			return ais.Errorf(ais.Corrupt, "shard %s: record at %d: %w", x.Shard, x.Off, err)
		}
		references = append(references, m.reference(shard, x, rec, to))
		format.Place(b[:x.HeadLen], m.set.Volume(shard), to, uint64(to))
		return nil
	})
	if err != nil {
		return err
	}
	if r.references == nil && m.kept.Add(int64(sizeOfPacked(references))) <= referencesKept {
		r.references = references
	}
	for _, x := range r.records {
		from := x.Off - r.records[0].Off
		end += int64(copy(into.buf[end:], into.buf[from:from+x.Size]))
	}
	into.to, into.buf = r.to, into.buf[:end]
	return nil
}

// read reads a run into buf, and calls visit with each record, its bytes and its new offset. Without payloads the bytes
// may end after the head.
func (m *Merge) read(r *run, buf []byte, payloads bool, visit func(x *ShardRecord, rec *format.Record, b []byte, to int64) error) ([]byte, error) {
	first, last := r.records[0], r.records[len(r.records)-1]
	length := last.Off - first.Off + int64(last.HeadLen)
	if payloads {
		length = last.Off - first.Off + last.Size
	}
	buf = slices.Grow(buf[:0], int(length))[:length]
	if err := m.shards.ReadShard(first.Shard, buf, first.Off); err != nil {
		return buf, err
	}
	to := r.to
	for i := range r.records {
		x := &r.records[i]
		b := buf[x.Off-first.Off : min(length, x.Off-first.Off+x.Size)]
		rec, n, err := format.DecodeHead(b, x.Shard, x.Off)
		if err != nil || n != int(x.HeadLen) || rec.Size() != x.Size {
			return buf, ais.Errorf(ais.Corrupt, "shard %s: no record of %d bytes at offset %d", x.Shard, x.Size, x.Off)
		}
		if err := visit(x, &rec, b, to); err != nil {
			return buf, err
		}
		to += x.Size
	}
	return buf, nil
}

// reference returns the reference to a record at its new offset.
func (m *Merge) reference(shard int, x *ShardRecord, rec *format.Record, to int64) Packed {
	at := place{Volume: m.set.Volume(shard), Off: to, Size: x.Size, HeadLen: int(x.HeadLen)}
	return Packed{Slot: rec.Slot, Reference: referenceTo(rec, at)}
}

func sizeOfPacked(all []Packed) (bytes int) {
	for _, x := range all {
		bytes += len(x.Reference)
	}
	return bytes
}

// referencesOf returns the references of a run. It reads the heads unless load has kept them.
func (m *Merge) referencesOf(shard int, r *run) ([]Packed, error) {
	m.last[shard].Lock()
	all := r.references
	m.last[shard].Unlock()
	if all != nil {
		return all, nil
	}
	_, err := m.read(r, nil, false, func(x *ShardRecord, rec *format.Record, _ []byte, to int64) error {
		all = append(all, m.reference(shard, x, rec, to))
		return nil
	})
	return all, err
}

// References is like Plan.References. Each call of fn gets about so many bytes of references.
func (m *Merge) References(ctx context.Context, bytes int, fn func([]Packed) error) (err error) {
	var (
		batch []Packed
		held  int
	)
	for shard, body := range m.bodies {
		for i := range body {
			if err := ctx.Err(); err != nil {
				return ais.Errorf(ais.Canceled, "report erasure-coded records: %w", err)
			}
			more, err := m.referencesOf(shard, &body[i])
			batch = append(batch, more...)
			held += sizeOfPacked(more)
			if err == nil && held >= bytes {
				err = fn(batch)
				batch, held = nil, 0
			}
			if err != nil {
				return err
			}
		}
	}
	if len(batch) == 0 {
		return nil
	}
	return fn(batch)
}

// bodyFill is the length of each body of a set that is being laid out.
type bodyFill []int64

// add appends to the shortest body, and returns its number.
func (f bodyFill) add(bytes int64) int {
	body := slices.Index(f, slices.Min(f))
	f[body] += bytes
	return body
}

func (f bodyFill) total() (bytes int64) {
	for _, n := range f {
		bytes += n
	}
	return bytes
}

// size is the length of the longest body, in whole pages.
func (f bodyFill) size() int64 { return (slices.Max(f) + largeAlign - 1) &^ (largeAlign - 1) }

// even reports whether padding adds at most a sixteenth to the records.
func (f bodyFill) even() bool { return int64(len(f))*slices.Max(f)-f.total() <= f.total()/16 }
