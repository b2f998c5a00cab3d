package clusterstore

import (
	"bytes"
	"errors"
	"testing"
	"testing/synctest"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/cmap/feature"
)

func TestPutStoresAllOrNothingAtTheHome(t *testing.T) {
	for name, c := range map[string]struct {
		level           uint32
		size, missing   int
		sealing, atHome error
		stored          bool
	}{
		"empty":                {level: feature.BulkUploads, stored: true},
		"several frames":       {level: feature.BulkUploads, size: 2*putFrameBytes + 1, stored: true},
		"an older home":        {level: feature.BulkUploads - 1, size: 1},
		"a short body":         {level: feature.BulkUploads, size: putFrameBytes, missing: 1},
		"a failed seal":        {level: feature.BulkUploads, size: 1, sealing: errors.New("another digest")},
		"a home that has left": {level: feature.BulkUploads, size: 1, atHome: ais.Errorf(ais.StaleMap, "not now")},
	} {
		synctest.Test(t, func(t *testing.T) {
			g := newRig(t, 3)
			home := g.homeOf("cat")
			home.change(func() { home.fails = c.atHome })
			n, _ := g.view.Map().Node(home.id)
			start := cmap.Start{ID: n.ID, Epoch: n.Epoch + 1, Seat: n.Seat, Addresses: n.Addresses, Versions: n.Versions}
			start.Versions.Command = c.level
			m := must(t)(g.view.Map().Start([]cmap.Start{start}))
			g.view.set(func() { g.view.m = m })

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
