//go:build linux

package minioserver

import (
	"context"
	"strings"
	"testing"

	"github.com/ais/ais/ais/nodedir"
	"github.com/ais/ais/mountpath"
)

func TestTheDirectoryLeavesAFailingDrive(t *testing.T) {
	used := make([]mountpath.Description, 1)
	drives := []drive{
		{path: "a"},
		{path: "b", mountpaths: used},
		{path: "c", mountpaths: used, hasRecord: true, record: nodedir.Record{Epoch: 3}},
		{path: "d", mountpaths: used, hasRecord: true, record: nodedir.Record{Epoch: 9}},
	}
	for failing, want := range map[string]string{"": "d", "bc": "d", "d": "c", "cd": "b", "bcd": "b"} {
		fails := func(_ context.Context, d *drive) bool { return strings.Contains(failing, d.path) }
		if got := workingHome(t.Context(), drives, fails).path; got != want {
			t.Errorf("with %q failing: got %s, want %s", failing, got, want)
		}
	}
}

func TestAStartThatFoundNoQuorumDoesNotHideTheLog(t *testing.T) {
	drives := []drive{
		{path: "waited", hasRecord: true, record: nodedir.Record{Epoch: 9}},
		{path: "voted", hasRecord: true, entered: true, record: nodedir.Record{Epoch: 8}},
	}
	if got := home(drives).path; got != "voted" {
		t.Errorf("got the drive that has %s", got)
	}
}
