package clusterstore

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
)

func TestAnInterruptedDeleteIsRepeatedAtTheNextHome(t *testing.T) {
	for name, succeeds := range map[string]bool{"cat": true, "locked": false} {
		synctest.Test(t, func(t *testing.T) {
			g := newRig(t, 3)
			g.put(name, nil)
			home, next, from := g.homeOf(name), g.copyOf(name), g.elsewhere(name)
			var counter uint64
			from.config.Stamp = func(context.Context, ais.NodeID, ais.MapVersion) (ais.Stamp, error) {
				counter++
				return ais.MakeStamp(1, 1, 1, counter), nil
			}
			home.change(func() { home.fails = ais.Errorf(ais.Unavailable, "the lease has expired") })
			time.AfterFunc(3*time.Second, func() { g.setState(home.id, cmap.Down) })
			_, err := from.Delete(t.Context(), &ais.DeleteRequest{Bucket: g.bucket(), Name: name, Condition: ais.Condition{IfMatchAny: true}})
			next.change(func() {
				if next.repeats != ais.MakeStamp(1, 1, 1, 1) || succeeds && err != nil || !succeeds && !ais.IsKind(err, ais.Unavailable) {
					t.Errorf("%s: got %v, marked as a repeat: %s", name, err, next.repeats)
				}
			})
		})
	}
}
