package clusterstatus

import (
	"strings"
	"testing"
)

func TestBacklogNotes(t *testing.T) {
	r := &PrimaryReport{Backlogs: make([]EventBacklog, backlogNotesMax+1)}
	r.Backlogs = append(r.Backlogs, EventBacklog{Destination: "orders:kafka", Waiting: 9, Error: "dial kafka.internal"})
	for _, admin := range []bool{true, false} {
		got := lines(backlogNotes(r, admin))
		if len(got) != backlogNotesMax+1 || !strings.Contains(got[0], "orders:kafka") || strings.Contains(got[0], "kafka.internal") != admin {
			t.Errorf("admin %v: got %q", admin, got)
		}
	}
}
