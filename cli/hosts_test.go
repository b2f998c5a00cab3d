package cli

import (
	"net/http"
	"net/http/httptest"
	"regexp"
	"strings"
	"testing"

	api "github.com/ais/ais/api/client"
)

func TestHostsStandBesideIDs(t *testing.T) {
	const a, b, c = "aaaaaaaaaaaaaaaa", "db1bbbbbbbbbbbbb", "cccccccccccccccc"
	node := func(id, address string) api.Node {
		return api.Node{ID: id, Addresses: api.Addresses{Public: address}, Mountpaths: []api.Mountpath{{Path: "/disk"}}}
	}
	cluster := api.Cluster{Nodes: []api.Node{node(a, "oak:8080"), node(b, "elm:8080"), node(c, "elm:8090"), node("eeeeeeeeeeeeeeee", "db1:8080")},
		Notes: []string{"node " + a + " cannot reach node " + b, "node " + a + " at oak:8081 is slow", "run 'ais cluster forget " + a + " /disk' now"}}
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		if err := printJSON(w, cluster); err != nil {
			t.Error(err)
		}
	}))
	defer server.Close()
	env := map[string]string{"AIS_ENDPOINT": server.URL, "AIS_ACCESS_KEY": "key", "AIS_SECRET_KEY": "secret"}
	for _, test := range [][2]string{
		{"show cluster", `node a+ \(oak\) cannot reach node db1b+ \(elm:8080\)`},
		{"show cluster", `node a+ at oak:8081 is slow`},
		{"show cluster", `forget a+ /disk`},
		{"show storage", `a+ +oak +/disk`},
		{"show storage --no-headers", `a+ +/disk`},
		{"cluster set-primary oak", `node a+ \(oak\) is the primary`},
		{"cluster set-primary elm", `matches 2 nodes, including db1b+ \(elm:8080\)`},
		{"cluster set-primary db1", `matches 2 nodes`},
	} {
		var out strings.Builder
		Run(t.Context(), Surroundings{Stdout: &out, Stderr: &out, Getenv: func(name string) string { return env[name] }}, strings.Fields(test[0]))
		if !regexp.MustCompile(test[1]).MatchString(out.String()) {
			t.Errorf("ais %s: got\n%s\nwant %s", test[0], &out, test[1])
		}
	}
}
