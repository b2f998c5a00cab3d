package clusterstore

import (
	"bytes"
	"errors"
	"testing"
	"testing/synctest"

	"github.com/ais/ais"
)

func TestPutStoresAllOrNothingAtTheHome(t *testing.T) {
	for name, c := range map[string]struct {
		size, missing   int
		sealing, atHome error
		stored          bool
	}{
		"empty":                {stored: true},
		"several frames":       {size: 2*putFrameBytes + 1, stored: true},
		"a short body":         {size: putFrameBytes, missing: 1},
		"a failed seal":        {size: 1, sealing: errors.New("another digest")},
		"a home that has left": {size: 1, atHome: ais.Errorf(ais.StaleMap, "not now")},
	} {
		synctest.Test(t, func(t *testing.T) {
			g := newRig(t, 3)
			home := g.homeOf("cat")
			home.change(func() { home.fails = c.atHome })

			err := g.elsewhere("cat").Put(t.Context(), &ais.PutRequest{Bucket: g.bucket(), Name: "cat", Size: int64(c.size + c.missing),
				Body: bytes.NewReader(pattern(c.size)), Declared: &ais.Attributes{},
				Seal: func() (ais.Attributes, error) { return ais.Attributes{}, c.sealing }})
			if (err == nil) != c.stored || c.atHome != nil && ais.KindOf(err) != ais.Unavailable {
				t.Errorf("%s: got %v", name, err)
			}
			synctest.Wait()
			home.change(func() {
				if got, stored := home.copied["cat"]; stored != c.stored || stored && !bytes.Equal(got, pattern(c.size)) {
					t.Errorf("%s: stored: %t, with %d bytes", name, stored, len(got))
				}
			})
		})
	}
}
