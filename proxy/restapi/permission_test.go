package restapi

import (
	"net/http"
	"slices"
	"strings"
	"testing"

	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/proxy/gate"
	"github.com/ais/ais/xact"
)

func TestPermissionTablesNameWhatExists(t *testing.T) {
	t.Parallel()
	for _, rt := range routes {
		if slices.Contains([]right{gate.ViewCluster, gate.ViewLogs, gate.ViewUsers}, rt.right) && rt.method != http.MethodGet {
			t.Errorf("%s %s is allowed by the read-only %s", rt.method, rt.pattern, rt.right)
		}
		if (rt.right == noCaller) != isLoginPath(rt.pattern) {
			t.Errorf("%s %s: only a sign-in has no caller", rt.method, rt.pattern)
		}
	}
	for _, name := range maintenanceJobs {
		if k, ok := xact.Lookup(name); !ok || k.Authorized {
			t.Errorf("%s is no kind of job, or acts on objects as root", name)
		}
	}
	for _, prefix := range tuningKeys {
		if !slices.ContainsFunc(control.Settings(), func(s control.Setting) bool { return strings.HasPrefix(string(s.Name), prefix) }) {
			t.Errorf("no configuration key begins with %s", prefix)
		}
	}
}
