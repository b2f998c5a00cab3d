package feed

import (
	"encoding/binary"
	"encoding/hex"
	"hash/crc32"

	"github.com/ais/ais"
)

// cursorFormat is the first byte of a cursor.
const cursorFormat = 1

// cursor is where a reader stands. It is written in hexadecimal:
//
//	format 1 │ epoch │ position │ start │ CRC-32 4
//
// The epoch is a varint. A position is five varints, in the order of its fields. The checksum also covers the id and
// the creation time of the bucket, so a cursor of another bucket or cluster does not decode.
type cursor struct {
	epoch ais.ControlIndex
	at    Position // every change up to here has been reported
	start Position // the end of the feed at the first page: earlier deletions do not concern this reader
}

// positionFields are the offsets at which the fields of a Position end.
var positionFields = [...]int{2, 7, 13, 16, 18}

func (c cursor) encode(b *ais.Bucket) string {
	out := binary.AppendUvarint([]byte{cursorFormat}, uint64(c.epoch))
	for _, p := range []Position{c.at, c.start} {
		from := 0
		for _, to := range positionFields {
			var field [8]byte
			copy(field[8-(to-from):], p[from:to])
			out, from = binary.AppendUvarint(out, binary.BigEndian.Uint64(field[:])), to
		}
	}
	bucket := binary.BigEndian.AppendUint64(binary.BigEndian.AppendUint64(nil, uint64(b.ID)), uint64(b.CreatedUnix))
	return hex.EncodeToString(binary.BigEndian.AppendUint32(out, crc32.ChecksumIEEE(append(bucket, out...))))
}

func decodeCursor(text string, b *ais.Bucket) (c cursor, err error) {
	rest, _ := hex.DecodeString(text)
	next := func() uint64 {
		v, n := binary.Uvarint(rest)
		rest = rest[max(n, 0):]
		return v
	}
	next() // the format
	c.epoch = ais.ControlIndex(next())
	for _, p := range []*Position{&c.at, &c.start} {
		from := 0
		for _, to := range positionFields {
			copy(p[from:to], binary.BigEndian.AppendUint64(nil, next())[8-(to-from):])
			from = to
		}
	}
	if c.encode(b) != text { // this covers every kind of damage
		return cursor{}, ais.NounErrorf(ais.Invalid, ais.NounCursor, "the cursor is malformed or belongs to another bucket than %q", b.Name)
	}
	return c, nil
}

// Span returns the position that a cursor has reached, and the end of the feed at its first page.
func Span(text string, b *ais.Bucket) (at, start Position, err error) {
	c, err := decodeCursor(text, b)
	return c.at, c.start, err
}

// check returns nil if the feed can be continued from c in a state and a generation of the cluster.
func (c cursor) check(s State, generation ais.Generation) error {
	expired := func(why string) error {
		return ais.NounErrorf(ais.Precondition, ais.NounCursor, "the cursor has expired, because %s: start again without a cursor", why)
	}
	switch began := ais.Generation(c.start.Stamp().Generation()); {
	case c.epoch > s.Epoch:
		return errBehind()
	case c.epoch < s.Epoch:
		return expired("the feed was turned off or lost data was forgotten")
	case began != generation:
		return expired("the cluster was restarted with force-new")
	case c.at.Less(s.Expired) && c.start.Less(s.Expired):
		return expired("it is older than feed.retention")
	}
	return nil
}

func errBehind() error {
	return ais.Errorf(ais.StaleMap, "the cursor is newer than this node's cluster state")
}
