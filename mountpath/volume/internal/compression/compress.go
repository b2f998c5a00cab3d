package compression

import (
	"encoding/binary"
	"slices"

	"github.com/klauspost/compress"
	"github.com/klauspost/compress/s2"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/bufpool"
)

// Compress appends the payload for content, which has at most ais.ExtentMax bytes, to dst. The two may overlap.
// It returns nil, and changes nothing, unless that saves an eighth.
func (c *Codec) Compress(dst, content []byte) []byte {
	if !anyPromising(content) {
		return nil
	}
	encoder := <-c.encoders
	defer func() { c.encoders <- encoder }()
	scratch := bufpool.Get(len(content) + directoryMax)
	defer bufpool.Put(scratch)
	payload := scratch[:0]
	directory := make([]byte, 0, directoryMax)
	for block := range slices.Chunk(content, ais.BlockSize) {
		start := len(payload)
		if promising(block) {
			payload = encoder.EncodeAll(block, payload)
		}
		if len(payload) == start || !savesEnough(len(payload)-start, len(block)) {
			payload = append(payload[:start], block...)
		}
		directory = binary.LittleEndian.AppendUint32(directory, uint32(len(payload)-start))
	}
	payload = append(payload, directory...)
	if !savesEnough(len(payload), len(content)) {
		return nil
	}
	return append(dst, payload...)
}

func savesEnough(stored, logical int) bool { return 8*stored <= 7*logical }

// sampleBytes is enough for random bytes to show more than seven bits of entropy each.
const sampleBytes = 512

// promising reports whether a block may shrink: its first bytes are unevenly distributed, or it repeats itself.
// For random data this takes a tenth of the time of encoding it.
func promising(block []byte) bool {
	sample := block[:min(len(block), sampleBytes)]
	return compress.ShannonEntropyBits(sample) <= 7*len(sample) || s2.EstimateBlockSize(block) > 0
}

func anyPromising(content []byte) bool {
	for block := range slices.Chunk(content, ais.BlockSize) {
		if promising(block) {
			return true
		}
	}
	return false
}
