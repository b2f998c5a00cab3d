package pdu

import (
	"bytes"
	"errors"
	"slices"
	"testing"
)

func encode(t testing.TB, digests Digests, h Header, data []byte) []byte {
	var wire bytes.Buffer
	w := Writer{To: &wire, Digests: digests}
	w.Add(&h, data)
	if err := w.Flush(); err != nil {
		t.Fatal(err)
	}
	return wire.Bytes()
}

func decode(r *Reader) (h Header, data []byte, err error) {
	if err := r.ReadHeader(&h); err != nil {
		return h, nil, err
	}
	data, err = r.Data(&h)
	return h, data, err
}

// The digest of 32 zero bytes is from RFC 7143, appendix A.4.
func TestDigestByteOrder(t *testing.T) {
	wire := encode(t, Digests{Data: true}, Header{}, make([]byte, 32))
	if got, want := wire[48+32:], []byte{0xaa, 0x36, 0x91, 0x8a}; !bytes.Equal(got, want) {
		t.Errorf("got digest % x, want % x", got, want)
	}
}

func TestDigestsCoverEveryByte(t *testing.T) {
	both := Digests{Header: true, Data: true}
	wire := encode(t, both, New(Command, Final, 7), []byte("five!"))
	for i := range wire {
		damaged := append(bytes.Clone(wire), make([]byte, 64)...)
		damaged[i] ^= 1
		if _, _, err := decode(&Reader{From: bytes.NewReader(damaged), Digests: both, MaxData: 8}); !errors.Is(err, ErrMalformed) {
			t.Errorf("byte %d flipped: got %v, want a protocol error", i, err)
		}
	}
}

func TestManyPDUsSurviveTheWritersLimit(t *testing.T) {
	var wire bytes.Buffer
	both := Digests{Header: true, Data: true}
	w := Writer{To: &wire, Digests: both}
	payload := func(i int) []byte { return bytes.Repeat([]byte{byte(i)}, i%7) }
	for i := range 3*flushAfter + 1 {
		h := New(DataIn, 0, uint32(i))
		w.Add(&h, payload(i))
	}
	if err := w.Flush(); err != nil {
		t.Fatal(err)
	}
	r := Reader{From: &wire, Digests: both, MaxData: 6}
	for i := range 3*flushAfter + 1 {
		if h, data, err := decode(&r); err != nil || h.Get(TaskTag) != uint32(i) || !bytes.Equal(data, payload(i)) {
			t.Fatalf("PDU %d: got tag %d, data % x, error %v", i, h.Get(TaskTag), data, err)
		}
	}
}

func FuzzReader(f *testing.F) {
	f.Add(encode(f, Digests{}, New(LoginRequest, Transit, 1), []byte("a=b\x00c=\x00")), false, false)
	f.Add(encode(f, Digests{true, true}, New(Command, Final, 1), []byte("odd")), true, true)
	f.Fuzz(func(t *testing.T, wire []byte, header, data bool) {
		digests := Digests{header, data}
		h, payload, err := decode(&Reader{From: bytes.NewReader(wire), Digests: digests, MaxData: 4096})
		if err != nil {
			return
		}
		h[4] = 0 // additional headers are dropped
		h2, payload2, err := decode(&Reader{From: bytes.NewReader(encode(t, digests, h, payload)), Digests: digests, MaxData: 4096})
		if err != nil || h != h2 || !bytes.Equal(payload, payload2) {
			t.Fatalf("% x with % x came back as % x with % x, error %v", h, payload, h2, payload2, err)
		}
		if text, err := ParseText(payload); err == nil {
			if again, err := ParseText(text.Bytes()); err != nil || !slices.Equal(text, again) {
				t.Fatalf("%q came back as %q, error %v", text, again, err)
			}
		}
	})
}
