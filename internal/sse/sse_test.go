package sse_test

import (
	"bytes"
	"context"
	"encoding/hex"
	"flag"
	"io"
	"math/rand/v2"
	"os"
	"strings"
	"testing"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/seal"
	"github.com/ais/ais/internal/sse"
)

var update = flag.Bool("update", false, "write the golden file anew; only ever together with a new layout")

// dice is randomness that repeats.
func dice(seed byte) io.Reader { return rand.NewChaCha8([32]byte{seed}) }

func rootKey(t testing.TB, first byte) *seal.Key {
	t.Helper()
	k, err := seal.New(append([]byte{first}, make([]byte, seal.KeySize-1)...))
	if err != nil {
		t.Fatal(err)
	}
	return k
}

// sealed makes a data key and its envelope.
func sealed(t testing.TB, by *seal.Key, e sse.Envelope) (*sse.Key, []byte) {
	t.Helper()
	k, b, err := sse.New(dice(1), by, e)
	if err != nil {
		t.Fatal(err)
	}
	return k, b
}

// TestGolden holds envelope and ciphertext to the bytes that lie on disks.
func TestGolden(t *testing.T) {
	var got strings.Builder
	say := func(what string, b []byte) { got.WriteString(what + " " + hex.EncodeToString(b) + "\n") }
	for _, e := range []sse.Envelope{{Method: sse.Cluster, Root: 7}, {Method: sse.Customer, InPieces: true},
		{Method: sse.Named, KeyID: "payroll", Context: "e30=", BucketKey: true}} {
		k, b := sealed(t, rootKey(t, 1), e)
		say("envelope", b)
		if e.InPieces {
			say("carried", sse.Carry(b, []sse.Piece{{Write: ais.WriteID{1, 15: 2}, Size: 5 << 20}, {Write: ais.WriteID{1, 15: 5}, Size: 3}}))
		}
		stream, err := k.Stream(ais.WriteID{15: 9})
		if err != nil {
			t.Fatal(err)
		}
		text := []byte("the same bytes every time")
		stream.XOR(text, text, 1<<20+5)
		say("bytes", text)
		tag := k.Tag([16]byte{1, 2, 3})
		say("tag", tag[:])
	}
	const name = "testdata/envelopes.golden"
	if *update {
		if err := os.WriteFile(name, []byte(got.String()), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	golden, err := os.ReadFile(name)
	if err != nil {
		t.Fatal(err)
	}
	if got.String() != string(golden) {
		t.Errorf("got\n%s\nwant\n%s", &got, golden)
	}
}

// TestOnlyTheRightKeyOpens: another key does not, nor does the right one if anything of the head has changed.
func TestOnlyTheRightKeyOpens(t *testing.T) {
	right := rootKey(t, 1)
	_, b := sealed(t, right, sse.Envelope{Method: sse.Named, KeyID: "a", Context: "b"})
	e, err := sse.Decode(b)
	if err != nil {
		t.Fatal(err)
	}
	if _, err := e.Open(right); err != nil {
		t.Errorf("the right key: %v", err)
	}
	if _, err := e.Open(rootKey(t, 2)); !ais.IsKind(err, ais.Corrupt) {
		t.Errorf("another key: got %v, want kind Corrupt", err)
	}
	for i := range b {
		changed := bytes.Clone(b)
		changed[i] ^= 1
		e, err := sse.Decode(changed)
		if err != nil {
			continue
		}
		if _, err := e.Open(right); err == nil {
			t.Errorf("byte %d changed: the key still opens", i)
		}
	}
}

// object is an ais.ObjectReader over a slice.
type object struct {
	ais.ObjectReader
	data   []byte
	inline bool
	closed int
}

func (o *object) Object() *ais.Object { return &ais.Object{Size: int64(len(o.data))} }
func (o *object) Close() error        { o.closed++; return nil }

func (o *object) Inline() []byte {
	if o.inline {
		return o.data
	}
	return nil
}

func (o *object) WriteRange(_ context.Context, w io.Writer, offset, size int64) error {
	_, err := w.Write(o.data[offset : offset+size])
	return err
}

// TestPieces encrypts the parts of an upload, one of them sent twice, and reads ranges of the whole.
func TestPieces(t *testing.T) {
	random := rand.New(rand.NewChaCha8([32]byte{3}))
	by := rootKey(t, 1)
	key, envelope := sealed(t, by, sse.Envelope{Method: sse.Cluster, InPieces: true})
	var plain, stored []byte
	var pieces []sse.Piece
	for i := range 5 {
		part := bytes.Repeat([]byte("all the same "), 1+random.IntN(9000))
		for attempt := range 2 {
			write := ais.WriteID{7: 1, 14: byte(i), 15: byte(attempt)}
			body := sse.NewBody(bytes.NewReader(part), key)
			if _, err := body.Read(make([]byte, 1)); err == nil {
				t.Error("a body without the name of its write gives bytes")
			}
			body.Name(write)
			b, err := io.ReadAll(body)
			if err != nil {
				t.Fatal(err)
			}
			if attempt == 0 {
				stored = append(stored, b...)
				continue
			}
			if bytes.Equal(b, stored[len(plain):]) {
				t.Errorf("part %d is encrypted the same when it is sent again", i)
			}
			stored = append(stored[:len(plain)], b...)
			pieces = append(pieces, sse.Piece{Write: write, Size: int64(len(part))})
		}
		plain = append(plain, part...)
	}
	for _, inline := range []bool{false, true} {
		e, err := sse.Decode(sse.Carry(envelope, pieces))
		if err != nil {
			t.Fatal(err)
		}
		opened, err := e.Open(by)
		if err != nil {
			t.Fatal(err)
		}
		o := &object{data: bytes.Clone(stored), inline: inline}
		r, err := sse.Read(o, e, opened)
		if err != nil {
			t.Fatal(err)
		}
		if got := r.Inline(); inline && !bytes.Equal(got, plain) || !inline && got != nil {
			t.Errorf("inline %t: got %d bytes", inline, len(got))
		}
		for range 200 {
			offset := random.IntN(len(plain))
			size := random.IntN(len(plain) - offset + 1)
			var got bytes.Buffer
			if err := r.WriteRange(t.Context(), &got, int64(offset), int64(size)); err != nil || !bytes.Equal(got.Bytes(), plain[offset:offset+size]) {
				t.Fatalf("range %d+%d: got %d bytes, %v", offset, size, got.Len(), err)
			}
		}
		if !bytes.Equal(o.data, stored) {
			t.Error("reading has changed what the store gave")
		}
		if err := r.Close(); err != nil || o.closed != 1 {
			t.Errorf("Close: %v, closed %d times", err, o.closed)
		}
	}
	e, err := sse.Decode(envelope)
	if err != nil {
		t.Fatal(err)
	}
	if _, err := sse.Read(&object{data: stored}, e, key); !ais.IsKind(err, ais.Corrupt) {
		t.Errorf("without the pieces: got %v, want kind Corrupt", err)
	}
}

// TestTenThousandPieces: the envelope of the largest upload fits into the metadata of an object, with room to spare.
func TestTenThousandPieces(t *testing.T) {
	_, envelope := sealed(t, rootKey(t, 1), sse.Envelope{Method: sse.Customer, InPieces: true})
	pieces := make([]sse.Piece, ais.PartsMax)
	for i := range pieces {
		pieces[i] = sse.Piece{Write: ais.WriteID{1, 2, 3, 10: 7, 13: byte(i >> 11), 14: byte(i >> 3), 15: byte(i << 5)}, Size: 512 << 20}
	}
	b := sse.Carry(envelope, pieces)
	if len(b) > ais.MetadataMax*3/4 {
		t.Errorf("%d bytes: want at most three quarters of %d", len(b), ais.MetadataMax)
	}
	if _, err := sse.Decode(b); err != nil {
		t.Error(err)
	}
	if again := sse.Carry(b, pieces[:1]); !bytes.Equal(again, b) {
		t.Error("pieces that are known have been replaced")
	}
}

func FuzzDecode(f *testing.F) {
	by := rootKey(f, 1)
	_, b := sealed(f, by, sse.Envelope{Method: sse.Cluster, InPieces: true, KeyID: "x"})
	f.Add(b)
	f.Add(sse.Carry(b, []sse.Piece{{Size: 3}, {Write: ais.WriteID{1}, Size: 5}}))
	f.Fuzz(func(t *testing.T, b []byte) {
		e, err := sse.Decode(b)
		if err != nil {
			return
		}
		if k, err := e.Open(by); err == nil {
			_, _ = sse.Read(&object{data: make([]byte, 8)}, e, k)
		}
	})
}
