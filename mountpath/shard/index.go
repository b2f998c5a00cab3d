package shard

import (
	"cmp"
	"iter"
	"slices"

	"github.com/ais/ais"
)

// row is all that a folder keeps of a shard that is not in use. It takes 24 bytes, and has no pointer.
type row struct {
	id      ais.VolumeID
	written int64  // see Folder.Written; 0 until it is known
	units   uint32 // the size of the body in multiples of Align; 0 until it is known
	exact   bool   // units is from the shard's header, and not computed from the size of its file
	damaged bool
}

func (r row) body() int64 { return int64(r.units) * Align }

// size returns the size of the file, or 0.
func (r row) size() int64 {
	if r.units == 0 {
		return 0
	}
	return (&Header{Size: r.body()}).FileSize()
}

func (r *row) setBody(bytes int64) {
	r.units = uint32(bytes / Align)
	r.exact = true
}

// setSize inverts Header.FileSize. A size that no shard has is rounded.
func (r *row) setSize(bytes int64) {
	withHashes := min(bytes, 2*SizeMax) - HeaderSize - tailSize
	body := withHashes * BlockSize / (BlockSize + hashSize)
	r.units = uint32(max(1, body/Align))
}

const (
	chunkMax   = 512 // rows
	chunkSpare = 16  // rows by which a chunk grows
)

// index is the rows of a folder in order of id, with their totals. The zero value is empty.
type index struct {
	chunks     [][]row // none is empty
	count      int
	bytes      int64 // the sum of row.size
	unmeasured int   // rows without a size
}

// search returns the position at which a row is, or would be inserted.
func (x *index) search(v ais.VolumeID) (chunk, at int, found bool) {
	chunk, found = slices.BinarySearchFunc(x.chunks, v, func(c []row, v ais.VolumeID) int { return cmp.Compare(c[0].id, v) })
	if found || chunk == 0 {
		return chunk, 0, found
	}
	at, found = slices.BinarySearchFunc(x.chunks[chunk-1], v, func(r row, v ais.VolumeID) int { return cmp.Compare(r.id, v) })
	return chunk - 1, at, found
}

func (x *index) get(v ais.VolumeID) (row, bool) {
	chunk, at, found := x.search(v)
	if !found {
		return row{}, false
	}
	return x.chunks[chunk][at], true
}

// update replaces a row, and reports whether there was one.
func (x *index) update(r row) bool {
	chunk, at, found := x.search(r.id)
	if found {
		x.account(x.chunks[chunk][at], -1)
		x.account(r, 1)
		x.chunks[chunk][at] = r
	}
	return found
}

// put adds or replaces a row.
func (x *index) put(r row) {
	if x.update(r) {
		return
	}
	if len(x.chunks) == 0 {
		x.extend([]row{r})
		return
	}
	x.account(r, 1)
	chunk, at, _ := x.search(r.id)
	rows := x.chunks[chunk]
	if len(rows) == cap(rows) {
		rows = withSpare(rows)
	}
	rows = slices.Insert(rows, at, r)
	x.chunks[chunk] = rows
	if len(rows) > chunkMax {
		x.chunks[chunk] = withSpare(rows[:chunkMax/2])
		x.chunks = slices.Insert(x.chunks, chunk+1, withSpare(rows[chunkMax/2:]))
	}
}

// withSpare copies rows. append would leave up to half of the memory unused.
func withSpare(rows []row) []row { return append(make([]row, 0, len(rows)+chunkSpare), rows...) }

// extend adds up to chunkMax rows that are in order, and follow all others. It keeps the slice.
func (x *index) extend(rows []row) {
	for _, r := range rows {
		x.account(r, 1)
	}
	if len(rows) > 0 {
		x.chunks = append(x.chunks, rows)
	}
}

func (x *index) remove(v ais.VolumeID) {
	chunk, at, found := x.search(v)
	if !found {
		return
	}
	x.account(x.chunks[chunk][at], -1)
	rows := slices.Delete(x.chunks[chunk], at, at+1)
	switch {
	case len(rows) == 0:
		x.chunks = slices.Delete(x.chunks, chunk, chunk+1)
	case cap(rows)-len(rows) > 4*chunkSpare:
		x.chunks[chunk] = withSpare(rows)
	default:
		x.chunks[chunk] = rows
	}
}

func (x *index) account(r row, sign int) {
	x.count += sign
	x.bytes += int64(sign) * r.size()
	if r.units == 0 {
		x.unmeasured += sign
	}
}

// from returns the rows whose ids are at least v. The index must not change meanwhile.
func (x *index) from(v ais.VolumeID) iter.Seq[row] {
	return func(yield func(row) bool) {
		chunk, at, _ := x.search(v)
		for _, rows := range x.chunks[chunk:] {
			for _, r := range rows[at:] {
				if !yield(r) {
					return
				}
			}
			at = 0
		}
	}
}
