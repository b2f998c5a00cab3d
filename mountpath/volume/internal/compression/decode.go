package compression

import (
	"encoding/binary"

	"github.com/ais/ais"
	"github.com/ais/ais/mountpath/volume/format"
)

const (
	entryBytes   = 4 // of one block in a directory
	blocksMax    = ais.ExtentMax / ais.BlockSize
	directoryMax = blocksMax * entryBytes
)

// Directory locates the blocks of a compressed payload.
type Directory struct {
	logical int64
	starts  [blocksMax + 1]int32 // of each block in the payload, and then the end of the last
}

// DirectoryLen returns how many bytes at the end of a compressed payload are its directory.
func DirectoryLen(logical format.LogicalLen) int64 {
	return (int64(logical) + ais.BlockSize - 1) / ais.BlockSize * entryBytes
}

// ParseDirectory reads the directory with which tail, the end of a payload, ends. The error is of kind ais.Corrupt.
func ParseDirectory(tail []byte, stored format.StoredLen, logical format.LogicalLen) (*Directory, error) {
	size := DirectoryLen(logical)
	if logical > ais.ExtentMax || size > int64(len(tail)) {
		return nil, ais.Errorf(ais.Corrupt, "a payload of %d bytes has no directory for %d bytes", stored, logical)
	}
	entries := tail[int64(len(tail))-size:]
	d := &Directory{logical: int64(logical)}
	blocks := len(entries) / entryBytes
	for i := range blocks {
		length := binary.LittleEndian.Uint32(entries[i*entryBytes:])
		if length == 0 || int64(length) > d.blockLen(i) {
			return nil, ais.Errorf(ais.Corrupt, "the directory gives block %d a length of %d bytes", i, length)
		}
		d.starts[i+1] = d.starts[i] + int32(length)
	}
	if total := int64(d.starts[blocks]) + size; total != int64(stored) {
		return nil, ais.Errorf(ais.Corrupt, "the directory describes %d bytes of a payload of %d", total, stored)
	}
	return d, nil
}

// blockLen is the logical length of a block.
func (d *Directory) blockLen(i int) int64 {
	return min(ais.BlockSize, d.logical-int64(i)*ais.BlockSize)
}

// Block returns where a block is in the payload.
func (d *Directory) Block(i int) (from, to int64) { return int64(d.starts[i]), int64(d.starts[i+1]) }

// Decode appends the content of a block to dst. stored is its verified bytes. The error is of kind ais.Corrupt.
func (c *Codec) Decode(dst []byte, d *Directory, i int, stored []byte) ([]byte, error) {
	want := d.blockLen(i)
	if int64(len(stored)) == want {
		return append(dst, stored...), nil
	}
	// The decoder's limit would count what dst holds. If dst has room, the block is decoded in its place, and not copied.
	decoded, err := c.decoder.DecodeAll(stored, dst[len(dst):])
	if err != nil {
		return nil, ais.Errorf(ais.Corrupt, "decompress block %d: %w", i, err)
	}
	if got := int64(len(decoded)); got != want {
		return nil, ais.Errorf(ais.Corrupt, "block %d expands to %d bytes, want %d", i, got, want)
	}
	return append(dst, decoded...), nil
}

// Decompress appends the content of a whole, verified payload to dst. The error is of kind ais.Corrupt.
func (c *Codec) Decompress(dst, payload []byte, logical format.LogicalLen) ([]byte, error) {
	d, err := ParseDirectory(payload, format.StoredLen(len(payload)), logical)
	for i := 0; err == nil && int64(i)*ais.BlockSize < d.logical; i++ {
		from, to := d.Block(i)
		dst, err = c.Decode(dst, d, i, payload[from:to])
	}
	return dst, err
}
