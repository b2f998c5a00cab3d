package transport

import (
	"bufio"
	"bytes"
	"testing"
)

func TestGoldenTrunkMessage(t *testing.T) {
	o := newOutbox()
	o.put(kindReply, 0x0102, []byte("a"), []byte("bc"))
	if want := "\x03\x00\x00\x00\x02\x02\x01\x00\x00\x00\x00\x00\x00abc"; string(o.queued) != want {
		t.Errorf("got %q, want %q", o.queued, want)
	}
}

func FuzzTrunkMessage(f *testing.F) {
	f.Add([]byte("\x03\x00\x00\x00\x02\x02\x01\x00\x00\x00\x00\x00\x00abc"))
	f.Add([]byte("\xff\xff\xff\xff\x01\x00\x00\x00\x00\x00\x00\x00\x00"))
	f.Fuzz(func(t *testing.T, wire []byte) {
		m, err := readMessage(bufio.NewReader(bytes.NewReader(wire)))
		if err != nil {
			return
		}
		o := newOutbox()
		if o.put(m.kind, m.id, m.body); len(m.body) > messageMax || !bytes.HasPrefix(wire, o.queued) {
			t.Errorf("%q was read as %q", wire, o.queued)
		}
	})
}
