package node

import (
	"slices"
	"strings"
	"testing"

	api "github.com/ais/ais/api/client"
	"github.com/ais/ais/cmap/control"
)

// With every setting at the lowest or the highest value that it accepts, a node starts and lets the change be undone.
func TestExtremeSettingsCanBeUndone(t *testing.T) {
	t.Parallel()
	ascending := map[control.Type]string{
		control.TypeBool:     "false true",
		control.TypeInt:      "0 1 16 64 1000 1000000 9223372036854775807",
		control.TypeDuration: "0 1s 2s 1m 1h 24h 8760h 87600h 2562047h",
		control.TypeSize:     "1 4KiB 1MiB 8MiB 16MiB 64GiB 9223372036854775807",
		control.TypePercent:  "0% 1% 10% 50% 99% 100%",
	}
	for _, end := range []string{"lowest", "highest"} {
		t.Run(end, func(t *testing.T) {
			t.Parallel()
			set, unset := api.SettingsChange{}, api.SettingsChange{}
			for _, s := range control.Settings() {
				name, values := string(s.Name), strings.Fields(ascending[s.Type])
				if end == "lowest" {
					slices.Reverse(values)
				}
				if s.Name == control.ClusterLease || end == "lowest" && strings.HasSuffix(name, "_timeout") {
					continue // these would make the test depend on the clock
				}
				for _, value := range values {
					if control.Check(control.ConfigSet{Values: map[string]string{name: value}}) == nil {
						set[name], unset[name] = &value, nil
					}
				}
			}
			cfg := testConfig(t, t.TempDir())
			for _, change := range []api.SettingsChange{set, unset} {
				n := start(t, cfg)
				_, err := n.client.ChangeConfig(t.Context(), change)
				n.stop()
				mustSucceed(t, err)
			}
		})
	}
}
