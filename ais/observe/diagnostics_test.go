package observe

import (
	"maps"
	"testing"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/ais/observe/top"
	"github.com/ais/ais/internal/disk"
)

func TestDiskThatHasJustBecomeSlowComesFirst(t *testing.T) {
	work := map[string]disk.Work{"/a": {Ended: 160, Timed: 10, Spent: time.Hour}, "/b": {Ended: 16e6, Timed: 1e6}, "/idle": {}}
	h := DiskHistory{Read: func() map[string]disk.Work { return maps.Clone(work) }}
	for range len(h.readings) {
		h.sample()
	}
	work["/a"] = disk.Work{Ended: 16, Timed: 1, Spent: time.Millisecond} // replaced
	work["/b"] = disk.Work{Ended: 16e6 + 32, Timed: 1e6 + 2, Spent: 2 * time.Second}
	h.sample()
	got := h.slowest()
	if len(got) != 2 || got[0].Name != "/b" || got[0].Counts.Mean() != time.Second || got[1].Counts.Mean() != time.Millisecond {
		t.Errorf("got %+v, want /b with 1s and /a with 1ms", got)
	}
}

func TestRankAddsUpUsersButNotDisks(t *testing.T) {
	row := func(name string, requests int64) top.Row {
		return top.Row{Name: name, Counts: top.Counts{Requests: requests, Time: time.Second}}
	}
	got := rank([]ais.NodeID{1, 2}, []top.Summary{
		{Users: []top.Row{row("ann", 3), row("bob", 2)}, Disks: []top.Row{row("/d", 100)}},
		{Users: []top.Row{row("cy", 3), row("bob", 2)}, Disks: []top.Row{row("/d", 1)}},
	})
	if first := got.Users[0]; first.Name != "bob" || first.Requests != 4 {
		t.Errorf("users: got %+v, want bob first", got.Users)
	}
	if len(got.Disks) != 2 || got.Disks[0].Node != ais.NodeID(2).String() {
		t.Errorf("disks: got %+v, want that of node 2 first", got.Disks)
	}
}

func TestPollsAreNoClientWork(t *testing.T) {
	for operation, want := range map[string]bool{"GET /v1/parse": false, "GET /v1/buckets": false, "GET /v1/devices": false, "POST /v1/join": false,
		"GET /v1/xactions/{id}/events": false, "GET /v1/objects": true, "GET /v1/buckets/{bucket}/objects": true, "POST /v1/buckets": true, "GetObject": true} {
		if got := isClientWork(operation); got != want {
			t.Errorf("%s: got %t, want %t", operation, got, want)
		}
	}
}
