package volume

import (
	"encoding/binary"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/kv"
	"github.com/ais/ais/mountpath/volume/format"
)

// firstShard is the least id of a data shard. Those of a store's own volumes are below it.
const firstShard ais.VolumeID = 1 << 63

// shardRow is what the index knows of a data shard. The store refers to a set for as long as one of its shards has a
// row. The totals and the work lists are functions of these rows alone, so a recount can verify them.
type shardRow struct {
	Exists bool // false only in the zero value
	Bucket ais.BucketID
	Listed int64 // bytes of the records that its location lists have named
	Live   int64 // of those, the bytes that the index points at
	Count  int64 // and their number
	// VacuumTo is 0 until the release begins. Then it is 1, plus the bytes of the lists that are gone.
	VacuumTo int64
	Released bool // its notice is durable; the row stays only for readers
	Lost     bool // all its records count as damaged
	Deferred bool // some of its lists are not applied yet
	Bare     bool // some of its lists may have no heads
}

func (r *shardRow) dead() int64   { return max(0, r.Listed-r.Live) }
func (r *shardRow) inUse() bool   { return r.Count > 0 || r.Deferred }
func (r *shardRow) empty() bool   { return r.Exists && !r.inUse() && !r.Released }
func (r *shardRow) leaving() bool { return r.VacuumTo > 0 || r.Released }

// Flags at the end of a shardRow.
const (
	shardDeferred = 1 << iota
	shardBare
)

// append encodes the row as that of a sealed volume, which release 0.4.0 reads, and adds the bucket and the flags.
func (r *shardRow) append(b []byte) []byte {
	state := StateSealed
	if r.Released {
		state = StateUnlinking
	}
	b = append(b, rowVersion, byte(state), byte(format.ClassShard))
	end := headerEnd + r.Listed
	for _, x := range []int64{end, end, r.Live, 0, r.Count, 0, r.VacuumTo, 0, 0} {
		b = binary.AppendUvarint(b, uint64(x))
	}
	b = append(b, make([]byte, len(ais.Stamp{})+2)...) // no tombstone, no ranges, never inspected
	if r.Lost {
		b = binary.AppendUvarint(append(b, 1, 0), 1<<62) // one damaged range, of everything
	} else {
		b = append(b, 0)
	}
	var flags byte
	if r.Deferred {
		flags |= shardDeferred
	}
	if r.Bare {
		flags |= shardBare
	}
	return append(binary.AppendUvarint(b, uint64(r.Bucket)), flags)
}

// decodeShardRow also reads the rows of release 0.4.0, which have no bucket and no flags.
func decodeShardRow(p []byte) (shardRow, error) {
	d := decoder{b: p}
	version := d.byte()
	r := shardRow{Exists: true, Released: State(d.byte()) == StateUnlinking}
	d.byte() // the class
	var end, unused int64
	for _, x := range []*int64{&end, &unused, &r.Live, &unused, &r.Count, &unused, &r.VacuumTo, &unused, &unused} {
		*x = int64(d.uvarint())
	}
	r.Listed = end - headerEnd
	d.stamp()
	d.skipSpans()
	if len(d.b) > 0 {
		d.uvarint() // the time of the last inspection
		r.Lost = d.skipSpans() > 0
	}
	if len(d.b) > 0 {
		r.Bucket = ais.BucketID(d.uvarint())
		flags := d.byte()
		r.Deferred = flags&shardDeferred != 0
		r.Bare = flags&shardBare != 0
	}
	if d.bad || version != rowVersion {
		return shardRow{}, ais.Errorf(ais.Corrupt, "cannot decode shard row of %d bytes", len(p))
	}
	return r, nil
}

// skipSpans passes a list of ranges, and returns its length.
func (d *decoder) skipSpans() uint64 {
	n := d.uvarint()
	for i := uint64(0); i < n && !d.bad; i++ {
		d.uvarint()
		d.uvarint()
	}
	return n
}

// shardAt reads the row of a data shard. The filters of the index answer for most shards that have none.
func (s *Store) shardAt(r kv.Reader, id ais.VolumeID) (shardRow, error) {
	var room cachedRow
	v, err := s.copyRow(r, volumeKey(nil, id), &room)
	if err != nil || len(v) == 0 {
		return shardRow{}, err
	}
	return decodeShardRow(v)
}

// forShards calls fn for the rows of the data shards from an id on, until it returns false.
func (ix *index) forShards(r kv.Reader, from ais.VolumeID, fn func(ais.VolumeID, shardRow) (more bool, err error)) error {
	return ix.forKeys(r, volumeKey(nil, max(from, firstShard)), []byte{spaceVolume + 1}, func(k, v []byte) (bool, error) {
		row, err := decodeShardRow(v)
		if err != nil {
			return false, ix.indexError(err)
		}
		return fn(lastID(k), row)
	})
}

// codeKey names the data shards of one bucket and code.
type codeKey struct {
	bucket       ais.BucketID
	data, parity uint8
}

func codeOf(bucket ais.BucketID, id ais.VolumeID) codeKey {
	set, _ := id.Shard()
	data, parity, _ := set.Shape()
	return codeKey{bucket, uint8(data), uint8(parity)}
}

func (k codeKey) append(b []byte) []byte {
	return append(binary.BigEndian.AppendUint64(b, uint64(k.bucket)), k.data, k.parity)
}

// shardSum is the total of some shard rows.
type shardSum struct {
	inUse, empty  int64 // shards
	records, live int64
}

func (r *shardRow) sum() shardSum {
	x := shardSum{records: r.Count, live: r.Live}
	if r.inUse() {
		x.inUse = 1
	}
	if r.empty() {
		x.empty = 1
	}
	return x
}

func (a shardSum) plus(b shardSum, sign int64) shardSum {
	return shardSum{a.inUse + sign*b.inUse, a.empty + sign*b.empty, a.records + sign*b.records, a.live + sign*b.live}
}

func (a shardSum) append(b []byte) []byte {
	for _, x := range []int64{a.inUse, a.empty, a.records, a.live} {
		b = binary.AppendUvarint(b, uint64(x))
	}
	return b
}

// shardSums are sums, or changes of sums, for each bucket and code. None is zero.
type shardSums map[codeKey]shardSum

func (m shardSums) add(k codeKey, x shardSum, sign int64) {
	m[k] = m[k].plus(x, sign)
	if m[k] == (shardSum{}) {
		delete(m, k)
	}
}

func shardSumKey(b []byte, k codeKey) []byte { return k.append(append(b, spaceShardSum)) }

// storedSums reads the totals that an index has.
func (ix *index) storedSums(r kv.Reader) (shardSums, error) {
	sums := shardSums{}
	return sums, ix.forPrefix(r, []byte{spaceShardSum}, func(k, v []byte) error {
		d := decoder{b: v}
		sum := shardSum{int64(d.uvarint()), int64(d.uvarint()), int64(d.uvarint()), int64(d.uvarint())}
		if d.bad || len(k) != 11 {
			return ix.indexError(ais.Errorf(ais.Corrupt, "cannot decode the shard totals %x", k))
		}
		sums[codeKey{ais.BucketID(binary.BigEndian.Uint64(k[1:])), k[9], k[10]}] = sum
		return nil
	})
}

// workList is one of the lists in spaceWork.
type workList byte

const (
	shardsInUse   workList = 1 // by bucket and code, for conversions
	shardsEmpty   workList = 2
	shardsLeaving workList = 3
	shardsLost    workList = 4
	shardsBare    workList = 5

	unclosedUploads workList = 6
	removedVolumes  workList = 7
)

func (l workList) prefix() []byte { return []byte{spaceWork, byte(l)} }

func inUsePrefix(k codeKey) []byte { return k.append(shardsInUse.prefix()) }

// listKeys returns the keys that a shard has in the work lists.
func (r *shardRow) listKeys(id ais.VolumeID) (keys []string) {
	add := func(member bool, prefix []byte) {
		if member {
			keys = append(keys, string(appendID(prefix, id)))
		}
	}
	add(r.inUse(), inUsePrefix(codeOf(r.Bucket, id)))
	add(r.empty(), shardsEmpty.prefix())
	add(r.leaving(), shardsLeaving.prefix())
	add(r.Lost, shardsLost.prefix())
	add(r.Bare, shardsBare.prefix())
	return keys
}

// forListed calls fn for the ids below a prefix, from one on, until it returns false.
func (ix *index) forListed(prefix []byte, from ais.VolumeID, fn func(ais.VolumeID) (more bool, err error)) error {
	lower := appendID(append([]byte(nil), prefix...), from)
	upper := successor(append([]byte(nil), prefix...))
	return ix.forKeys(ix.db, lower, upper, func(k, _ []byte) (bool, error) { return fn(lastID(k)) })
}

// listedFrom returns up to limit of the ids below a prefix.
func (ix *index) listedFrom(prefix []byte, from ais.VolumeID, limit int) (ids []ais.VolumeID, err error) {
	err = ix.forListed(prefix, from, func(id ais.VolumeID) (bool, error) {
		ids = append(ids, id)
		return len(ids) < limit, nil
	})
	return ids, err
}

// forKeys calls fn for the rows in a range, until it returns false or an error.
func (ix *index) forKeys(r kv.Reader, lower, upper []byte, fn func(k, v []byte) (more bool, err error)) error {
	it, err := r.NewIter(lower, upper)
	if err != nil {
		return ix.indexError(err)
	}
	for more := it.First(); more; {
		more, err = fn(it.Key(), it.Value())
		more = more && err == nil && it.Next()
	}
	closed := it.Close() // it repeats the error of the iterator
	if err != nil {
		return err
	}
	return ix.indexError(closed)
}

func appendID(b []byte, id ais.VolumeID) []byte { return binary.BigEndian.AppendUint64(b, uint64(id)) }

// lastID returns the id with which a key ends.
func lastID(key []byte) ais.VolumeID {
	return ais.VolumeID(binary.BigEndian.Uint64(key[len(key)-8:]))
}
