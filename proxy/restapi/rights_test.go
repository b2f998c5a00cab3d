package restapi

import (
	"cmp"
	"flag"
	"os"
	"strings"
	"testing"

	"github.com/ais/ais/proxy/gate"
)

var updateRights = flag.Bool("update", false, "rewrite testdata/rights.txt; only together with a new or changed route")

// describeRoute returns who may use a route, and what it takes.
func describeRoute(rt route) string {
	name := rt.method + " " + rt.pattern
	if rt.control == nil {
		return name + ": answered on the connection"
	}
	text := name + ": " + cmp.Or(string(rt.right), gate.Administer)
	if rt.takes&ifMatch != 0 {
		text += ", If-Match"
	}
	if rt.takes&noBody != 0 {
		text += ", no body"
	}
	return text
}

func TestRightsOfRoutes(t *testing.T) {
	t.Parallel()
	const golden = "testdata/rights.txt"
	var got strings.Builder
	for _, rt := range routes {
		got.WriteString(describeRoute(rt) + "\n")
	}
	if *updateRights {
		if err := os.WriteFile(golden, []byte(got.String()), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	want, err := os.ReadFile(golden)
	if err != nil {
		t.Fatal(err)
	}
	if got.String() != string(want) {
		t.Errorf("the routes differ from %s; they are now:\n%s", golden, &got)
	}
}
