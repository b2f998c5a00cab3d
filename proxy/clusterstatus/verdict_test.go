package clusterstatus

import (
	"fmt"
	"strings"
	"testing"

	"github.com/ais/ais"
	api "github.com/ais/ais/api/client"
)

func TestConclude(t *testing.T) {
	of := func(c code) note { return c.note(ofCluster, "%s", c) }
	down := of(codeNodeDown).step("Start it", "").step("Repair", "ais x")
	down.absent = []ais.NodeID{1}
	link := of(codeLinkBroken).step("Check", "")
	link.partOf = []ais.NodeID{2, 1}
	for name, c := range map[string]struct {
		found    []note
		monitors bool
		want     string
	}{
		"nothing":       {nil, true, "ok ok (The cluster is ready) "},
		"only a remark": {[]note{of(codeNoCHAP)}, true, "ok ok (The cluster is ready) no-chap"},
		"the cause comes first, and once": {[]note{of(codeOverQuota), of(codeToleranceLow), of(codeToleranceLow), link, of(codeMapWaits), down}, true,
			"degraded warning (A node is down) node-down. Link-broken. Effect. Start it. Check. Repair: 'ais x'|over-quota"},
		"the worst note is the headline": {[]note{of(codeUnreadable), down}, true,
			"degraded critical (Some data is unreadable) node-down. Effect. Start it. Repair: 'ais x'|data-unreadable"},
		"without a cause the effects stay": {[]note{of(codeToleranceLow), link}, true,
			"degraded warning (A link between nodes is broken) link-broken. Check|tolerance-low"},
		"a user gets the verdict without the details": {[]note{of(codeDiskFailed), of(codeToleranceLow)}, false, "degraded warning (A disk has failed) "},
	} {
		var out api.Cluster
		conclude(&out, c.found, "Effect", c.monitors)
		got := fmt.Sprintf("%s %s (%s) %s", out.State, out.Health.Severity, out.Health.Summary, strings.Join(out.Notes, "|"))
		if got != c.want || len(out.Notes) != len(out.Health.Notes) {
			t.Errorf("%s:\ngot  %s\nwant %s", name, got, c.want)
		}
	}
}
