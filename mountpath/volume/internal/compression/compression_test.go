package compression

import (
	"bytes"
	"encoding/binary"
	"encoding/hex"
	"math/rand/v2"
	"runtime"
	"slices"
	"testing"

	"github.com/klauspost/compress/zstd"

	"github.com/ais/ais"
	"github.com/ais/ais/mountpath/volume/format"
)

func random(n int) []byte {
	b := make([]byte, n)
	_, _ = rand.NewChaCha8([32]byte{byte(n)}).Read(b)
	return b
}

// digits has no repeats, and four bits of entropy in each byte.
func digits(n int) []byte { return hex.AppendEncode(nil, random(n/2+1))[:n] }

func TestWhatIsCompressed(t *testing.T) {
	c := NewCodec(0)
	for name, x := range map[string]struct {
		content []byte
		most    float64 // of the length; 0 if it is to stay as it is
	}{
		"empty":                 {nil, 0},
		"one byte":              {[]byte("a"), 0},
		"random":                {random(ais.ExtentMax), 0},
		"random, short":         {random(100), 0},
		"random with a header":  {slices.Concat(make([]byte, ais.BlockSize), random(ais.ExtentMax-ais.BlockSize)), 0},
		"zeros":                 {make([]byte, ais.ExtentMax), 0.001},
		"digits":                {digits(ais.BlockSize + 1), 0.55},
		"digits, short":         {digits(1000), 0.6},
		"repeated random pages": {bytes.Repeat(random(4096), 40), 0.1},
		"random, then zeros":    {slices.Concat(random(ais.BlockSize+5000), make([]byte, 3*ais.BlockSize)), 0.3},
	} {
		buffer := slices.Clone(x.content)
		payload := c.Compress(buffer[:0], buffer)
		if x.most == 0 {
			if payload != nil || !bytes.Equal(buffer, x.content) {
				t.Errorf("%s: compressed to %d bytes, or changed", name, len(payload))
			}
			continue
		}
		if payload == nil || float64(len(payload)) > x.most*float64(len(x.content)) {
			t.Errorf("%s: %d of %d bytes, want at most %v of them", name, len(payload), len(x.content), x.most)
		}
		got, err := c.Decompress(nil, payload, format.LogicalLen(len(x.content)))
		if err != nil || !bytes.Equal(got, x.content) {
			t.Errorf("%s: decompressed to %d other bytes, %v", name, len(got), err)
		}
	}
}

func TestRandomDataNeedsNoEncoder(t *testing.T) {
	c := &Codec{encoders: make(chan *zstd.Encoder)}
	close(c.encoders) // using one would panic
	for _, n := range []int{4096, ais.InlineMax, ais.ExtentMax} {
		if c.Compress(nil, random(n)) != nil {
			t.Errorf("%d random bytes were compressed", n)
		}
	}
}

// These bytes are written by hand, as docs/internals/disk-format.md and RFC 8878 describe them.
func TestStoredForm(t *testing.T) {
	payload, err := hex.DecodeString("28b52ffd" + "60" + "00ff" + "030008" + "61" + // a frame: 65,536 times "a"
		"78797a" + // "xyz", as it is
		"0b000000" + "03000000")
	if err != nil {
		t.Fatal(err)
	}
	want := append(bytes.Repeat([]byte("a"), ais.BlockSize), "xyz"...)
	if got, err := NewCodec(0).Decompress(nil, payload, ais.BlockSize+3); err != nil || !bytes.Equal(got, want) {
		t.Errorf("got %d bytes, %v", len(got), err)
	}
}

func allocatedBy(f func()) uint64 {
	var before, after runtime.MemStats
	runtime.ReadMemStats(&before)
	f()
	runtime.ReadMemStats(&after)
	return after.TotalAlloc - before.TotalAlloc
}

func TestDecodingIsBoundedByABlock(t *testing.T) {
	huge := make([]byte, 64<<20)
	var stream bytes.Buffer // a stream does not state its size
	w := must(zstd.NewWriter(&stream, zstd.WithWindowSize(ais.BlockSize)))
	if _, err := w.Write(huge); err != nil || w.Close() != nil {
		t.Fatal(err)
	}
	block := w.EncodeAll(huge[:ais.BlockSize], nil)
	for name, frames := range map[string][]byte{"stated": w.EncodeAll(huge, nil), "unstated": stream.Bytes(), "many": bytes.Repeat(block, 1000)} {
		payload := binary.LittleEndian.AppendUint32(frames, uint32(len(frames)))
		var err error
		allocated := allocatedBy(func() { _, err = NewCodec(0).Decompress(nil, payload, ais.BlockSize) })
		if !ais.IsKind(err, ais.Corrupt) || allocated > 2*decoderBytes {
			t.Errorf("%s: %v after allocating %d bytes", name, err, allocated)
		}
	}
}

func TestCodecsFitTheirMemory(t *testing.T) {
	defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(64))
	const budget = 32 << 20
	content := digits(ais.ExtentMax)
	c := NewCodec(budget)
	if n := cap(c.encoders); n < 2 || n*(encoderBytes+decoderBytes) > budget {
		t.Errorf("%d encoders and decoders in %d bytes", n, budget)
	}
	var payload []byte
	if allocated := allocatedBy(func() { payload = c.Compress(content[:0], content) }); allocated > encoderBytes {
		t.Errorf("an encoder has taken %d bytes, want at most %d", allocated, encoderBytes)
	}
	room := make([]byte, 0, ais.ExtentMax)
	if allocated := allocatedBy(func() { must(NewCodec(0).Decompress(room, payload, ais.ExtentMax)) }); allocated > decoderBytes {
		t.Errorf("a decoder has taken %d bytes, want at most %d", allocated, decoderBytes)
	}
}

// FuzzDecompress takes its input for a payload, and for content.
func FuzzDecompress(f *testing.F) {
	c := NewCodec(0)
	for _, content := range [][]byte{digits(300), make([]byte, 3*ais.BlockSize), bytes.Repeat([]byte("a log line\n"), 7000)} {
		f.Add(c.Compress(nil, content), uint32(len(content)))
	}
	f.Fuzz(func(t *testing.T, b []byte, logical uint32) {
		got, err := c.Decompress(nil, b, format.LogicalLen(logical))
		if err == nil && len(got) != int(logical) || err != nil && !ais.IsKind(err, ais.Corrupt) {
			t.Errorf("got %d bytes, %v; want %d, or Corrupt", len(got), err, logical)
		}
		content := bytes.Repeat(b, 1+int(logical%4000))
		content = content[:min(len(content), 3*ais.BlockSize)]
		if payload := c.Compress(nil, content); payload != nil {
			got, err := c.Decompress(nil, payload, format.LogicalLen(len(content)))
			if err != nil || !bytes.Equal(got, content) {
				t.Errorf("%d bytes came back as %d others, %v", len(content), len(got), err)
			}
		}
	})
}
