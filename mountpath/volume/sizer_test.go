package volume

import (
	"bytes"
	"crypto/rand"
	"testing"

	"github.com/ais/ais"
)

func TestSizerFindsOnlyRepeatsWithinABlock(t *testing.T) {
	sizer := NewSizer()
	for distance, shrinks := range map[int]bool{ais.BlockSize / 16: true, 2 * ais.BlockSize: false} {
		pattern := make([]byte, distance)
		_, _ = rand.Read(pattern) // it never fails
		body := bytes.Repeat(pattern, 3*ais.ExtentMax/2/distance)
		n, err := sizer.Write(body)
		stored := sizer.End()
		if n != len(body) || err != nil || shrinks && stored > int64(n/8) || !shrinks && stored != int64(n) {
			t.Errorf("repeats after %d bytes: %d of %d bytes take %d, error %v", distance, n, len(body), stored, err)
		}
	}
}
