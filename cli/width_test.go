package cli

import (
	"strings"
	"testing"

	api "github.com/ais/ais/api/client"
)

func TestShowClusterFitsThePage(t *testing.T) {
	t.Parallel()
	const version = "v0.0.0-20261228050000-0123456789ab"
	for _, other := range []string{version, "v0.3.0"} {
		cluster := three()
		note := strings.Repeat("a long note ", 20) + "ends"
		cluster.Health.Notes[0].Text = note
		for i := range cluster.Nodes {
			n := &cluster.Nodes[i]
			n.Version, n.Addresses.Public = version, "ais-0.ais-peers.storage.svc.cluster.local:8080"
			n.Runner = &api.Runner{Kinds: strings.Fields(strings.Repeat("copy-bucket ", 19))}
		}
		cluster.Nodes[2].Version = other
		cluster.Buckets = []api.BucketTolerance{{Bucket: strings.Repeat("b", 63), Policy: "copies=3,ec=4+2"}}
		_, got, _ := (&canned{t: t, replies: map[string]any{"GET /v1/cluster": cluster}}).run("", "show", "cluster")
		for line := range strings.SplitSeq(got, "\n") {
			if len(line) > pageWidth {
				t.Errorf("%d columns: %s", len(line), line)
			}
		}
		for _, want := range []string{note, version, other, "cluster.local:8080", "200GiB 25%", "19 kinds", "DISK TOLERANCE"} {
			if !strings.Contains(strings.Join(strings.Fields(got), " "), want) {
				t.Errorf("%q is missing in\n%s", want, got)
			}
		}
	}
}
