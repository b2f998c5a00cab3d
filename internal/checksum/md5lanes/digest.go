package md5lanes

import (
	"crypto/md5"
	"encoding"
	"encoding/binary"
	"hash"

	"github.com/ais/ais/internal/bufpool"
)

// Digest is the MD5 of one body after another. It is for one goroutine.
type Digest struct {
	group   *Group
	size    int64  // bytes written
	filling []byte // the chunk that is not full yet; nil while bytes go straight to md5
	joined  bool

	// While there is a backlog, these belong to the sweep that has set swept.
	md5   resumable
	saved []byte // md5, marshaled

	// Guarded by group.mu.
	backlog [][]byte // full chunks from bufpool; a sweep removes the first when it has hashed it
	swept   bool
}

type resumable interface {
	hash.Hash
	encoding.BinaryAppender
	encoding.BinaryUnmarshaler
}

// New returns an empty digest. Each body must end with Sum or Reset.
func (g *Group) New() *Digest { return &Digest{group: g, md5: md5.New().(resumable)} }

// Add appends p to the body. It does not keep p.
func (d *Digest) Add(p []byte) {
	for len(p) > 0 {
		used := int(d.size % chunkBytes)
		if used == 0 && d.size > 0 && d.group.shares(d) {
			d.filling = bufpool.Get(chunkBytes)[:0]
		}
		n := min(len(p), chunkBytes-used)
		if d.filling == nil {
			_, _ = d.md5.Write(p[:n]) // it never fails
		} else if d.filling = append(d.filling, p[:n]...); len(d.filling) == chunkBytes {
			d.group.add(d, d.filling)
			d.filling = nil
		}
		p, d.size = p[n:], d.size+int64(n)
	}
}

// Sum returns the MD5 of all that was added.
func (d *Digest) Sum() [md5.Size]byte {
	if d.joined {
		d.group.finish(d)
		_, _ = d.md5.Write(d.filling) // it never fails
		d.dropFilling()
	}
	d.saved = d.md5.Sum(d.saved[:0])
	return [md5.Size]byte(d.saved)
}

// Reset forgets the body.
func (d *Digest) Reset() {
	if d.joined {
		d.group.abandon(d)
		d.dropFilling()
	}
	d.md5.Reset()
	d.size = 0
}

func (d *Digest) dropFilling() {
	bufpool.Put(d.filling)
	d.filling = nil
}

// crypto/md5 marshals a magic number, its four words, an unfinished block and the length, all big-endian.
const (
	wordsAt  = 4
	lengthAt = wordsAt + 4*4 + md5.BlockSize
)

// load copies the digest's words into a lane.
func (d *Digest) load(s *state, lane int) {
	d.saved, _ = d.md5.AppendBinary(d.saved[:0]) // it never fails
	for i := range s {
		s[i][lane] = binary.BigEndian.Uint32(d.saved[wordsAt+4*i:])
	}
}

// store takes the words back, one chunk later.
func (d *Digest) store(s *state, lane int) {
	for i := range s {
		binary.BigEndian.PutUint32(d.saved[wordsAt+4*i:], s[i][lane])
	}
	binary.BigEndian.PutUint64(d.saved[lengthAt:], binary.BigEndian.Uint64(d.saved[lengthAt:])+chunkBytes)
	if err := d.md5.UnmarshalBinary(d.saved); err != nil {
		panic(err)
	}
}
