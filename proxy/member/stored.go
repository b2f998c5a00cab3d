package member

import (
	"bufio"
	"bytes"
	"context"
	"encoding/binary"
	"errors"
	"io"

	"github.com/klauspost/compress/flate"

	"github.com/ais/ais"
)

// Store keeps encoded tables beyond the life of the process. It reports no errors, because a table can be built again.
type Store interface {
	// Load returns the intact bytes that were saved for this content of a shard, or nil.
	Load(ctx context.Context, shard *ais.Object) []byte
	Save(ctx context.Context, shard *ais.Object, table []byte)
}

const (
	// A table is stored if its shard has storedShardMin bytes, and its scan has read storedScanMin.
	storedShardMin = 1 << 20
	storedScanMin  = 256 << 10

	// tableLayout is the first byte of an encoded table. docs/internals/disk-format.md has the others.
	tableLayout = 1
)

var errStoredTable = errors.New("the stored table is malformed")

// encode returns the table as a Store keeps it.
func (t *Table) encode() []byte {
	out := bytes.NewBuffer([]byte{tableLayout, byte(t.format)})
	z, _ := flate.NewWriter(out, flate.DefaultCompression) // the level is valid
	row := binary.AppendUvarint(nil, uint64(len(t.entries)))
	_, _ = z.Write(row) // a buffer does not fail
	previous := &entry{}
	for i := range t.entries {
		e := &t.entries[i]
		name := t.name(e)
		shared := sharedPrefix(name, t.name(previous))
		row = row[:0]
		for _, n := range [...]int64{int64(shared), int64(len(name) - shared), e.offset - t.predictOffset(previous), e.size,
			int64(e.flags &^ shadowed), e.stored, int64(e.method), int64(e.crc)} {
			row = binary.AppendVarint(row, n)
		}
		row = append(row, name[shared:]...)
		_, _ = z.Write(row)
		previous = e
	}
	_ = z.Close()
	return out.Bytes()
}

func sharedPrefix(a, b []byte) (n int) {
	for n < min(len(a), len(b)) && a[n] == b[n] {
		n++
	}
	return n
}

// predictOffset guesses where the next member is. The error of the guess repeats, so it compresses well.
func (t *Table) predictOffset(previous *entry) int64 {
	if t.format == formatZip {
		return previous.offset + previous.stored
	}
	return previous.offset + padded(previous.size)
}

// decode fills the table from the result of encode, under the limits of a scan.
func (s *scan) decode(encoded []byte) error {
	if len(encoded) < 2 || encoded[0] != tableLayout || format(encoded[1]) > formatZip {
		return errStoredTable
	}
	t := s.table
	t.setFormat(format(encoded[1]))
	rows := bufio.NewReader(flate.NewReader(bytes.NewReader(encoded[2:])))
	count, err := binary.ReadUvarint(rows)
	if err != nil {
		return err
	}
	var previous entry
	var name []byte
	for range count {
		if err := s.count(); err != nil {
			return err
		}
		var n [8]int64
		for i := range n {
			n[i], err = binary.ReadVarint(rows)
			if err != nil {
				return err
			}
		}
		shared, rest := n[0], n[1]
		e := entry{offset: t.predictOffset(&previous) + n[2], size: n[3], flags: entryFlags(n[4]), stored: n[5], method: uint16(n[6]), crc: uint32(n[7])}
		if min(shared, rest, e.offset, e.size, e.stored) < 0 || shared > int64(len(name)) || rest > nameBytesMax {
			return errStoredTable
		}
		name = append(name[:shared], make([]byte, rest)...)
		if _, err := io.ReadFull(rows, name[shared:]); err != nil {
			return err
		}
		if err := t.add(name, e); err != nil {
			return err
		}
		previous = e
	}
	return nil
}
