package clusterstatus

import (
	"strings"
	"testing"
	"time"

	api "github.com/ais/ais/api/client"
)

func TestEachFaultOfADiskHasItsSteps(t *testing.T) {
	mounted := &api.Mount{Device: "/dev/sdb", Point: "/my disk"}
	readOnly := &api.Mount{Device: "/dev/sdb", Point: "/my disk", ReadOnly: true}
	rebuilding := &api.Reopening{Phase: api.ReopeningRebuilding, Percent: 42, Reason: "bad sector"}
	for _, c := range []struct {
		disk api.Mountpath
		code code
		want string
	}{
		{api.Mountpath{State: api.StateEnabled, Slow: true}, codeDiskSlow, "it is slow"},
		{api.Mountpath{State: api.StateEnabled, SpaceWithheld: true}, codeSpaceWithheld, "Delete snapshots"},
		{api.Mountpath{State: api.StateLost, Paused: true}, codeDiskHangs, "It returns by itself"},
		{api.Mountpath{State: api.StateLost, Paused: true, Reopening: rebuilding}, codeDiskReopening, "index, 42 % done (bad sector)"},
		{api.Mountpath{State: api.StateLost, Error: "it has no identity file; is its disk mounted?"}, codeDiskAbsent, "mounted? Mount the disk"},
		{api.Mountpath{State: api.StateLost, Error: "is its disk mounted?", Missed: 2}, codeDiskAbsent, "is its disk mounted? It has 2 slots"},
		{api.Mountpath{State: api.StateLost, Absent: true, Returns: true}, codeDiskAbsent, "returns by itself"},
		{api.Mountpath{State: api.StateLost, Absent: true, Unadopted: "it is a bind mount"}, codeDiskBlank, "mountpath replace"},
		{api.Mountpath{State: api.StateLost, Absent: true, Unadopted: "it may hold the only copy" + forceAdvice}, codeDiskBlank, "only copy. If the old disk"},
		{api.Mountpath{State: api.StateLost, Path: "/d", Absent: true, Unadopted: "it may hold the only copy" + forceAdvice}, codeDiskBlank, "/d --force'"},
		{api.Mountpath{State: api.StateLost, Error: "input/output error", Well: true}, codeDiskWell, "mountpath enable"},
		{api.Mountpath{State: api.StateLost, Error: "input/output error\nlock: again", Mount: mounted}, codeDiskFailed,
			"is lost: input/output error. Its device is /dev/sdb"},
		{api.Mountpath{State: api.StateLost, Error: "input/output error", Mount: readOnly}, codeDiskReadOnly,
			"sudo umount '/my disk' && { sudo fsck /dev/sdb; sudo mount '/my disk'; }"},
		{api.Mountpath{State: api.StateLost, Error: "read-only file system", Well: true, Returns: true}, codeDiskWell, "returns by itself"},
		{api.Mountpath{State: api.StateLost, Path: "/d", Error: "it cannot be read: mountpath /d: lock: read-only file system"}, codeDiskReadOnly,
			"is lost: lock: read-only file system"},
		{api.Mountpath{State: api.StateEnabled, WithheldObjects: 2}, codeWithheld, "it returned with 2 objects"},
		{api.Mountpath{State: api.StateEnabled, Doubted: 3}, codeDiskDoubted, "keys may be missing or outdated: 'ais storage mountpath accept-loss"},
	} {
		notes := disk{&c.disk, 1}.notes()
		got := strings.Join(lines(notes), "\n")
		if len(notes) != 1 || notes[0].code != c.code || !strings.Contains(got, c.want) {
			t.Errorf("%+v: got %q, want one note %s with %q", c.disk, got, c.code, c.want)
		}
		if failed := (disk{&c.disk, 1}).hasFailed(); failed != (c.code == codeDiskFailed) {
			t.Errorf("%s: got %t, but only a failed disk may be offered for forgetting", c.code, failed)
		}
		if replaces := strings.Contains(got, "mountpath replace"); replaces != (c.code == codeDiskFailed || c.code == codeDiskBlank) {
			t.Errorf("%s: got %q, but only a failed disk is to be replaced, or one with a blank disk at its place", c.code, got)
		}
	}
}

func TestStatusNamesTheHoursOfAffectedBackups(t *testing.T) {
	at := func(hour, minute int) *time.Time { return new(time.Date(2026, 3, 1, hour, minute, 0, 0, time.UTC)) }
	disks := []api.Mountpath{{}, {WaitsEndedFrom: at(3, 10), WaitsEndedTo: at(4, 5)}, {WaitsEndedFrom: at(2, 50), WaitsEndedTo: at(2, 55)}}
	const want = "between 2026-03-01 02:00 UTC and 2026-03-01 05:00 UTC"
	if got := lines(backupNotes(disks)); len(got) != 1 || !strings.Contains(got[0], want) {
		t.Errorf("got %q, want one note with %q", got, want)
	}
	if got := lines(backupNotes(disks[:1])); got != nil {
		t.Errorf("without an early end: got %q", got)
	}
}
