package compression

import (
	"encoding/binary"
	"runtime"
	"slices"

	"github.com/klauspost/compress"
	"github.com/klauspost/compress/s2"
	"github.com/klauspost/compress/zstd"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/bufpool"
)

// encoderBytes bounds the memory of one encoder, with the buffer for an extent.
const encoderBytes = 4 << 20

// Compressor is a bounded set of encoders. It is safe for concurrent use.
type Compressor struct {
	encoders chan *zstd.Encoder
}

// NewCompressor returns as many encoders as fit into memoryBytes beside the decoders: at least one, and at most one for
// each core. An encoder takes its memory when it is first used.
func NewCompressor(memoryBytes int64) *Compressor {
	fitting := (memoryBytes - int64(decoders)*decoderBytes) / encoderBytes
	c := &Compressor{encoders: make(chan *zstd.Encoder, max(1, min(int(fitting), runtime.GOMAXPROCS(0))))}
	for range cap(c.encoders) {
		// The engine hashes the stored bytes, so a frame needs no checksum. Base64 and hex need entropy coding alone.
		c.encoders <- must(zstd.NewWriter(nil, zstd.WithEncoderLevel(zstd.SpeedFastest), zstd.WithEncoderConcurrency(1),
			zstd.WithWindowSize(ais.BlockSize), zstd.WithEncoderCRC(false), zstd.WithAllLitEntropyCompression(true)))
	}
	return c
}

// Compress appends the payload for content, which has at most ais.ExtentMax bytes, to dst. The two may overlap.
// It returns nil, and changes nothing, unless that saves an eighth.
func (c *Compressor) Compress(dst, content []byte) []byte {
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

// must is for constructors whose options are constants.
func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}
