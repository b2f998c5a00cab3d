package integration

import (
	"fmt"
	"sync"
	"testing"
	"time"

	api "github.com/ais/ais/api/client"
	"github.com/ais/ais/internal/flow"
)

// TestClusterPublication: every node of many holds a new version of the map after it was agreed upon.
func TestClusterPublication(t *testing.T) {
	aloneIfFull(t)
	publishMaps(t)
}

func publishMaps(t testing.TB) {
	nodes, changes := sized(8, 20), sized(4, 10)
	if long() {
		nodes, changes = 50, 50
	}
	f := startFleet(t, 3)
	began := time.Now()
	for range nodes - len(f.nodes) {
		f.layOut("--roles", "worker") // light: it holds no objects, and never votes
	}
	f.begin(f.nodes[3:]...)
	f.agree(hangMax)
	t.Logf("%d nodes after %v", nodes, time.Since(began).Round(time.Millisecond))

	for i := range changes {
		what := api.Maintain
		if i%2 == 1 {
			what = api.Activate
		}
		var changed api.Changed
		id := f.id(f.nodes[3+i/2%(nodes-3)])
		if err := quick(f.nodes[i%3], hangMax).rest(t.Context(), "POST", "/v1/cluster/nodes/"+id+"/"+string(what), nil, &changed); err != nil {
			t.Fatal(err)
		}
		record(t, "published-s", f.published(t, changed.Map.Version).Seconds())
	}
}

// published waits until every node goes by a version of the map, and gives how long that took.
func (f *fleet) published(t testing.TB, version int64) time.Duration {
	t.Helper()
	began := time.Now()
	var asks sync.WaitGroup
	late := make(chan error, len(f.nodes))
	for _, n := range f.nodes {
		asks.Go(func() {
			for {
				m, err := mapOf(t.Context(), n)
				if err == nil && int64(m.Version()) >= version {
					return
				}
				if time.Since(began) > agreeMax {
					late <- fmt.Errorf("the node at %s has not version %d: %v", n.address(), version, err)
					return
				}
				if flow.Sleep(t.Context(), 20*time.Millisecond) != nil {
					return
				}
			}
		})
	}
	asks.Wait()
	for range len(late) {
		t.Fatal(<-late)
	}
	return time.Since(began)
}
