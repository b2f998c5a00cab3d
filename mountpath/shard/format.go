package shard

import (
	"encoding/binary"

	"github.com/ais/ais"
	"github.com/ais/ais/mountpath/volume/format"
)

// Sizes of the format, in bytes.
const (
	HeaderSize = format.HeaderSize // the body begins behind it
	BlockSize  = format.BlockSize  // of the body, hashed as one; the last may be shorter
	Align      = 4096              // of which the size of a body is a multiple
	SizeMax    = format.VolumeMax  // of a body

	hashSize = 8
	tailSize = 24 // behind the hashes: volume id, their number, the hash over all that
)

// magic begins every shard, and version is that of the format: the only one that is read.
const (
	magic   = "ais-shd\n"
	version = 1
)

// Header is what a shard says of itself. Which shard of which set it is, and how many there are, is in its id.
type Header struct {
	Cluster ais.ClusterID
	Volume  ais.VolumeID
	Size    int64 // of the body, in bytes
}

// Offsets in the header.
const (
	atVersion  = 8
	atChecksum = 10
	atRequired = 16
	atCluster  = 24
	atVolume   = 32
	atSize     = 40
	atHash     = HeaderSize - hashSize
)

func (h *Header) check() error {
	set, i := h.Volume.Shard()
	k, m, ok := set.Shape()
	switch {
	case !ok || i >= k+m:
		return ais.Errorf(ais.Invalid, "invalid shard id %s", h.Volume)
	case h.Size < Align || h.Size > SizeMax || h.Size%Align != 0:
		return ais.Errorf(ais.Invalid, "shard %s with a body of %d bytes: want a multiple of %d, at most %d", h.Volume, h.Size, Align, int64(SizeMax))
	}
	return nil
}

// Encode gives the HeaderSize bytes of the header.
func (h *Header) Encode() []byte {
	le := binary.LittleEndian
	b := make([]byte, HeaderSize)
	copy(b, magic)
	le.PutUint16(b[atVersion:], version)
	b[atChecksum] = format.ChecksumHighwayHash64
	le.PutUint64(b[atCluster:], uint64(h.Cluster))
	le.PutUint64(b[atVolume:], uint64(h.Volume))
	le.PutUint64(b[atSize:], uint64(h.Size))
	le.PutUint64(b[atHash:], format.HashBlock(b[:atHash]))
	return b
}

// DecodeHeader reads what Encode gives. The error is of kind ais.Corrupt, or ais.Invalid for what a newer build has written.
func DecodeHeader(b []byte) (Header, error) {
	if len(b) != HeaderSize || string(b[:len(magic)]) != magic {
		return Header{}, ais.Errorf(ais.Corrupt, "not a shard: it begins with %.8q, want %q", b, magic)
	}
	le := binary.LittleEndian
	if got, want := format.HashBlock(b[:atHash]), le.Uint64(b[atHash:]); got != want {
		return Header{}, ais.Errorf(ais.Corrupt, "shard header has the hash %016x, expected %016x", got, want)
	}
	h := Header{Cluster: ais.ClusterID(le.Uint64(b[atCluster:])), Volume: ais.VolumeID(le.Uint64(b[atVolume:])), Size: int64(le.Uint64(b[atSize:]))}
	switch v, checksum, required := le.Uint16(b[atVersion:]), b[atChecksum], le.Uint64(b[atRequired:]); {
	case v != version:
		return Header{}, ais.Errorf(ais.Invalid, "shard %s has format version %d; this build reads %d", h.Volume, v, version)
	case checksum != format.ChecksumHighwayHash64 || required != 0:
		return Header{}, ais.Errorf(ais.Invalid, "shard %s has checksum kind %d and requires features %#x; this build knows %d and none", h.Volume, checksum, required, format.ChecksumHighwayHash64)
	}
	if err := h.check(); err != nil {
		return Header{}, ais.Errorf(ais.Corrupt, "%w", err)
	}
	return h, nil
}

// blocks is the number of blocks of the body.
func (h *Header) blocks() int64 { return (h.Size + BlockSize - 1) / BlockSize }

// end is where the body ends and the hashes begin.
func (h *Header) end() int64 { return HeaderSize + h.Size }

// FileSize is the size of the whole file, in bytes.
func (h *Header) FileSize() int64 { return h.end() + h.blocks()*hashSize + tailSize }

// appendTail ends the table of a shard: hashes has that of each block.
func appendTail(hashes []byte, v ais.VolumeID) []byte {
	le := binary.LittleEndian
	count := len(hashes) / hashSize
	hashes = le.AppendUint64(hashes, uint64(v))
	hashes = le.AppendUint64(hashes, uint64(count))
	return le.AppendUint64(hashes, format.HashBlock(hashes))
}

// checkTail verifies the table of a shard, with its tail. The error is of kind ais.Corrupt.
func (h *Header) checkTail(b []byte) error {
	le := binary.LittleEndian
	tail := b[len(b)-tailSize:]
	switch {
	case format.HashBlock(b[:len(b)-hashSize]) != le.Uint64(tail[16:]):
		return ais.Errorf(ais.Corrupt, "shard %s: its hash table has changed", h.Volume)
	case ais.VolumeID(le.Uint64(tail)) != h.Volume || int64(le.Uint64(tail[8:])) != h.blocks():
		return ais.Errorf(ais.Corrupt, "shard %s: the hash table belongs to %016x", h.Volume, le.Uint64(tail))
	}
	return nil
}
