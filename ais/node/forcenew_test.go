package node

import (
	"slices"
	"strings"
	"testing"

	"github.com/ais/ais"
	api "github.com/ais/ais/api/client"
)

func TestForceNewIsRefusedWhileAPeerKnowsAPrimary(t *testing.T) {
	t.Parallel()
	founder, other := listedPair(t)
	defer runBeside(t, founder)()
	r := start(t, other)
	r.stop()
	wantRefusal := func(how string, err error) {
		if !ais.IsKind(err, ais.Precondition) || !strings.Contains(err.Error(), "would split the cluster") {
			t.Fatalf("%s: got %v, want a refusal", how, err)
		}
	}
	wantRefusal("stopped", ForceNew(t.Context(), other, discarded(), ""))

	// The node reaches the primary, which cannot connect to it.
	other.Cluster = freePort(t)
	other.Advertise = "127.0.0.2"
	defer runBeside(t, other)()
	defer r.client.Close()
	var id string
	r.cluster("naming the cause", func(c *api.Cluster) bool {
		id = c.ID
		return slices.ContainsFunc(c.Notes, func(note string) bool { return strings.Contains(note, "does not reach this node") })
	})
	_, err := r.client.ForceNew(t.Context(), id)
	wantRefusal("running", err)
}
