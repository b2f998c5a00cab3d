package compression

import (
	"runtime"

	"github.com/klauspost/compress/zstd"

	"github.com/ais/ais"
)

// Bounds on the memory of one encoder, with the buffer for an extent, and of one decoder.
const (
	encoderBytes = 3584 << 10
	decoderBytes = 512 << 10
)

// Codec is a bounded set of encoders and decoders. It is safe for concurrent use.
type Codec struct {
	encoders chan *zstd.Encoder
	decoder  *zstd.Decoder // refuses a frame that expands to more than a block
}

// NewCodec returns as many encoders and decoders as fit into memoryBytes: at least one, and at most one for each core.
// Each takes its memory when it is first used.
func NewCodec(memoryBytes int64) *Codec {
	n := max(1, min(int(memoryBytes/(encoderBytes+decoderBytes)), runtime.GOMAXPROCS(0)))
	c := &Codec{encoders: make(chan *zstd.Encoder, n)}
	c.decoder = must(zstd.NewReader(nil, zstd.WithDecoderConcurrency(n), zstd.WithDecoderMaxMemory(ais.BlockSize)))
	for range n {
		// The engine hashes the stored bytes, so a frame needs no checksum. Base64 and hex need entropy coding alone.
		c.encoders <- must(zstd.NewWriter(nil, zstd.WithEncoderLevel(zstd.SpeedFastest), zstd.WithEncoderConcurrency(1),
			zstd.WithWindowSize(ais.BlockSize), zstd.WithEncoderCRC(false), zstd.WithAllLitEntropyCompression(true)))
	}
	return c
}

// must is for constructors whose options are constants.
func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}
