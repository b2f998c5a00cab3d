package restapi

import (
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/proxy/gate"
	"github.com/ais/ais/xact"
)

func TestPermissionTablesNameWhatExists(t *testing.T) {
	t.Parallel()
	listed := slices.Concat(slices.Collect(maps.Keys(userRoutes)), slices.Collect(maps.Keys(rootRoutes)), slices.Collect(maps.Keys(routeActions)))
	slices.Sort(listed)
	for i, name := range listed {
		if !slices.Contains(Routes(), name) || i > 0 && listed[i-1] == name {
			t.Errorf("%s is no route, or is in two tables", name)
		}
		if action := routeActions[name]; slices.Contains([]string{gate.ViewCluster, gate.ViewLogs, gate.ViewUsers}, action) && !strings.HasPrefix(name, "GET ") {
			t.Errorf("%s is allowed by the read-only %s", name, action)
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
