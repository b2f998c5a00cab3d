package clusterstore

import (
	"testing"
	"testing/synctest"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/cmap/feature"
	"github.com/ais/ais/proxy/events/watch"
)

func TestDeleteNamesItsClientToHomesThatCanUseIt(t *testing.T) {
	client := watch.Requester{Principal: "alice", SourceIP: "192.0.2.7", RequestID: "R1"}
	for _, level := range []uint32{feature.DeleteAs - 1, feature.DeleteAs} {
		synctest.Test(t, func(t *testing.T) {
			g := newRig(t, 3)
			g.put("cat", nil)
			home, from := g.homeOf("cat"), g.elsewhere("cat")
			n, _ := g.view.Map().Node(home.id)
			start := cmap.Start{ID: n.ID, Epoch: n.Epoch + 1, Seat: n.Seat, Addresses: n.Addresses, Versions: n.Versions}
			start.Versions.Command = level
			m := must(t)(g.view.Map().Start([]cmap.Start{start}))
			g.view.set(func() { g.view.m = m })

			done, err := from.Delete(watch.WithRequester(t.Context(), client), &ais.DeleteRequest{Bucket: g.bucket(), Name: "cat"})
			var want watch.Requester
			if level == feature.DeleteAs {
				want = client
				want.Node = from.config.Self
			}
			home.change(func() {
				if err != nil || !done.Existed || home.deleter != want {
					t.Errorf("level %d: got %+v, %v by %+v, want %+v", level, done, err, home.deleter, want)
				}
			})
		})
	}
}
