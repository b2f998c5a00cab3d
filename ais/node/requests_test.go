package node

import (
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/ais/ais"
	api "github.com/ais/ais/api/client"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/internal/trace"
)

func TestForwardedRequestKeepsItsOperation(t *testing.T) {
	home := start(t, aside(t, "node"))
	defer home.stop()
	home.bucket("photos")
	home.put("photos", "key", "text")
	_, err := home.client.ChangeConfig(t.Context(), api.SettingsChange{string(control.AuditLogRequests): new("true")})
	mustSucceed(t, err)
	cfg := aside(t, "node")
	cfg.Join = []string{home.cfg.Listen}
	cfg.Roles = ais.RoleProxy
	cfg.Mountpaths = nil
	gateway := start(t, cfg)
	defer gateway.stop()

	gateway.getS3("photos", "key")
	unsignedStatus(t, cfg.Listen, "/v1/objects/photos/key", "node", http.Header{}) // no handler names it
	for _, want := range []string{
		`ais_client_requests_total{class="2xx",front="s3",operation="GetObject"} 1`,
		`ais_front_requests_total{class="2xx",front="s3",operation="passed on"} 1`,
		`ais_client_requests_total{class="4xx",front="api",operation="GET /v1/objects"} 1`,
		`ais_front_requests_total{class="4xx",front="api",operation="passed on"} 1`,
	} {
		gateway.cluster("counting "+want, func(*api.Cluster) bool {
			_, text := gateway.admin("/metrics")
			return strings.Contains(text, want+"\n")
		})
	}
	if _, text := home.admin("/metrics"); strings.Contains(text, "GetObject") {
		t.Error("the home has counted the request too")
	}
	gateway.cluster("logging what the request waited for", func(c *api.Cluster) bool {
		var lines strings.Builder
		for _, n := range c.Nodes {
			page, err := gateway.client.Log(t.Context(), n.ID, api.LogQuery{Log: api.LogRequests})
			if err != nil {
				return false
			}
			for _, e := range page.Entries {
				lines.Write(e.Record)
			}
		}
		return strings.Contains(lines.String(), `"waited_for":"`)
	})
}

func TestFailingRequestsReachTheStatusButNotReadiness(t *testing.T) {
	n := openKeyNode(t, (*node).openAndServe)
	n.eventually("a warning on a ready node", func() bool {
		for age := range time.Duration(3) {
			n.diagnostics.Finished(&trace.Record{Start: time.Now().Add(-age * 10 * time.Second), Failure: trace.Failure{Cause: trace.NoSpace}})
		}
		c := call(n, n.client.Cluster)
		warns := c.State == api.StateDegraded && strings.Contains(strings.Join(c.Notes, "\n"), "most often because node "+n.id())
		return warns && n.health.Report().Ready
	})
}
