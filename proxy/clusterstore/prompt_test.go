package clusterstore

import (
	"context"
	"fmt"
	"slices"
	"strconv"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/target/replica"
)

// markedHomes pass over deleted keys for markerSteps replies of a second each. Then each shows one key.
type markedHomes struct {
	Lists
	calls atomic.Int64
}

const markerSteps = 500

func (m *markedHomes) List(_ context.Context, home ais.NodeID, q *replica.ListHomed) (*ais.ListPage, error) {
	m.calls.Add(1)
	<-time.After(time.Second)
	step, _ := strconv.Atoi(q.Request.After) // 0 at the start
	if step < markerSteps {
		return &ais.ListPage{Truncated: true, Next: fmt.Sprintf("%04d", step+1)}, nil
	}
	return &ais.ListPage{Entries: []ais.ListEntry{{Name: fmt.Sprint("live", uint64(home))}}}, nil
}

func TestAClientsListingAdvancesThroughDeleteMarkers(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const nodes = 2
		g, homes := newRig(t, nodes), &markedHomes{}
		g.stores[0].config.Lists = homes
		var names []string
		for r, more := (&ais.ListRequest{Bucket: g.bucket(), Limit: 1000}), true; more; {
			page, err := g.stores[0].ListPromptly(t.Context(), r)
			if calls, most := homes.calls.Swap(0), int64(nodes*listPatience/time.Second); err != nil || calls > most {
				t.Fatalf("after %q: got %v after %d calls, want a page after at most %d", r.After, err, calls, most)
			}
			for _, e := range page.Entries {
				names = append(names, e.Name)
			}
			r.After, more = page.Next, page.Truncated
		}
		if want := []string{"live1", "live2"}; !slices.Equal(names, want) {
			t.Errorf("got %q, want %q", names, want)
		}
	})
}
