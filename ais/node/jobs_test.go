package node

import (
	"testing"

	api "github.com/ais/ais/api/client"
)

// TestANodeAloneIsProven: what one node holds is where it should be, and every record of it can be read.
func TestANodeAloneIsProven(t *testing.T) {
	n := start(t, testConfig(t, t.TempDir()))
	defer n.stop()
	if _, err := n.client.CreateBucket(t.Context(), api.BucketCreate{Name: "photos", Policy: "copies=1"}); err != nil {
		t.Fatal(err)
	}
	for _, name := range []string{"a", "b", "c"} {
		n.put("photos", name, name)
	}
	n.cluster("that is whole", func(c *api.Cluster) bool { return c.Nodes[0].Whole == c.Map.Version })
	a, err := n.client.Audit(t.Context(), true)
	if err != nil {
		t.Fatal(err)
	}
	if !a.Proven || a.Targets != 1 || a.Entries != 3 || a.Records < 3 || a.Volumes < 1 {
		t.Errorf("got %+v, want three entries and their records proven", a)
	}
}
