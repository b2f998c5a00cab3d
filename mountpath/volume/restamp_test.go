package volume

import (
	"testing"

	"github.com/ais/ais"
)

func TestOnlyARestampLooksLikeOne(t *testing.T) {
	var c Clock
	var last ais.Stamp
	for i := range 4 * ais.RestampEvery {
		again := i%300 > 297
		next := c.Stamp()
		if again {
			next = c.Restamp()
		}
		if next.IsRestamp() != again || !last.Less(next) {
			t.Fatalf("got %s after %s, want a later one that is a restamp: %t", next, last, again)
		}
		last = next
	}
}
