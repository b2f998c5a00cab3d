package encryption

import (
	"testing"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/sse"
)

func TestLongEnvelopeIsDecodedOnce(t *testing.T) {
	c := newEnvelopeCache()
	decode := func(root byte) *sse.Envelope {
		head := [88]byte{0: 1, 1: byte(sse.Cluster), 2: 1, 4: root} // layout 1, in pieces
		e, err := c.decode(&ais.Object{PartCount: ais.PartsMax, Attributes: ais.Attributes{Encryption: sse.Carry(head[:], make([]sse.Piece, ais.PartsMax))}})
		if err != nil || e.Root != uint32(root) {
			t.Fatalf("got %v, or not the envelope with root key %d", err, root)
		}
		return e
	}
	if first, other, again := decode(1), decode(2), decode(1); first != again || first == other {
		t.Errorf("got %p, %p and %p, want the first and the last to be the same", first, other, again)
	}
}
