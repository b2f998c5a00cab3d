package cli

import (
	"fmt"
	"strings"
	"testing"
	"time"

	api "github.com/ais/ais/api/client"
)

func TestShowJobBeginsWithWhatRunsAndFitsAScreen(t *testing.T) {
	var register api.Xactions
	for i := range 40 {
		parts := []api.XactionPart{{Node: "a", State: "completed"}, {Node: "b", State: "completed"}}
		register.Xactions = append(register.Xactions,
			api.Xaction{ID: fmt.Sprint("j", i), Kind: "vacuum", State: "completed", Created: time.Unix(int64(i), 0), Parts: parts})
	}
	register.Xactions[3].State = "failed"
	register.Xactions[3].Error = "a disk is full"
	register.Xactions[7].State = "running"
	c := &canned{t: t, replies: map[string]any{"GET /v1/xactions": register}}
	_, out, notes := c.run("", "show", "job")
	var ids []string
	for line := range strings.Lines(out) {
		ids = append(ids, strings.Fields(line)[1])
	}
	if got := strings.Join(ids, " "); len(ids) != 1+overviewRows || !strings.HasPrefix(got, "ID j7 j7 j3 j39 j38 ") {
		t.Errorf("got the rows %s", got)
	}
	if !strings.Contains(notes, "j3 is failed: a disk is full") || !strings.Contains(notes, "26 older jobs not shown") {
		t.Errorf("got the notes %q", notes)
	}
	for _, flag := range []string{"--all", "--no-headers"} {
		if _, out, _ := c.run("", "show", "job", flag); strings.Count(out, "vacuum") != 80 {
			t.Errorf("%s: got\n%s", flag, out)
		}
	}
}
