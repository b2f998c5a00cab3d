package clusterstatus

import (
	"strings"
	"testing"

	api "github.com/ais/ais/api/client"
)

func TestFailingRequestsDegradeTheCluster(t *testing.T) {
	node := func(failed, requests int64, cause string, ages ...int) surveyed {
		faults := &RequestFaults{Requests: requests, Failed: failed, Ages: ages, Causes: []api.FailureCause{{Cause: cause, Requests: failed}}}
		return surveyed{report: &NodeReport{Faults: faults}}
	}
	for name, test := range map[string]struct {
		nodes []surveyed
		want  string
	}{
		"silent nodes":           {[]surveyed{{}, {report: &NodeReport{}}}, ""},
		"a failover":             {[]surveyed{node(50, 100, "x", 0, 1), node(50, 100, "x", 0, 1)}, ""},
		"a fault that has ended": {[]surveyed{node(50, 100, "x", 2, 3, 4, 5)}, ""},
		"rare failures":          {[]surveyed{node(9, 1000, "x", 0, 1, 2)}, ""},
		"one node among busy ones": {[]surveyed{node(5, 10, "x", 1, 2, 4), node(0, 1e6, "")},
			"requests keep failing: 5 of 1000010 in the last minute, most often because x"},
		"spread by a balancer": {[]surveyed{node(2, 10, "y", 0), node(3, 10, "x", 1), node(2, 10, "y", 2)},
			"requests keep failing: 7 of 30 in the last minute, most often because y"},
	} {
		var c api.Cluster
		conclude(&c, failingNotes(test.nodes), "", true)
		got, _, _ := strings.Cut(strings.Join(c.Notes, "\n"), ". ")
		if got != test.want || (c.State == api.StateOK) != (test.want == "") {
			t.Errorf("%s: got %s with %q, want %q", name, c.State, got, test.want)
		}
	}
}
