package clusterstore

import (
	"testing"
	"testing/synctest"

	"github.com/ais/ais"
	"github.com/ais/ais/proxy/events/watch"
)

func TestDeleteNamesItsClientToTheHome(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		client := watch.Requester{Principal: "alice", SourceIP: "192.0.2.7", RequestID: "R1"}
		g := newRig(t, 3)
		g.put("cat", nil)
		home, from := g.homeOf("cat"), g.elsewhere("cat")

		done, err := from.Delete(watch.WithRequester(t.Context(), client), &ais.DeleteRequest{Bucket: g.bucket(), Name: "cat"})
		want := client
		want.Node = from.config.Self
		home.change(func() {
			if err != nil || !done.Existed || home.deleter != want {
				t.Errorf("got %+v, %v by %+v, want %+v", done, err, home.deleter, want)
			}
		})
	})
}
