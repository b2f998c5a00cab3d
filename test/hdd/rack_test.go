package hdd

import (
	"bytes"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"syscall"
	"testing"

	"github.com/ais/ais/test/prereq"
)

func TestMain(m *testing.M) {
	if err := Main(m); err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
}

func TestReadsAfterARemountReachTheDrive(t *testing.T) {
	rack := Start(t)
	disk := rack.Add(t)
	path := filepath.Join(disk.Dir, "file")
	want := bytes.Repeat([]byte("content"), 100_000)
	must(t, os.WriteFile(path, want, 0o600))
	disk.Remount(t)
	before := rack.Counts(t, disk)
	got, err := os.ReadFile(path)
	must(t, err)
	if !bytes.Equal(got, want) {
		t.Error("read other bytes than were written")
	}
	spent := rack.Counts(t, disk).Since(before)
	if spent.ReadBytes < int64(len(want)) {
		t.Errorf("got %+v, want at least %d bytes read", spent, len(want))
	}
}

func TestAKilledTestLeavesNothing(t *testing.T) {
	prereq.Root(t, "to mount simulated hard disks")
	if os.Getenv("AIS_CHILD_TEST") != "" {
		f, err := os.Create(filepath.Join(Start(t).Add(t).Dir, "file"))
		must(t, err)
		_, err = f.WriteString("open, and not synced")
		must(t, err)
		must(t, syscall.Kill(os.Getpid(), syscall.SIGKILL))
	}
	dir := t.TempDir()
	child := exec.Command(os.Args[0], "-test.run=^"+t.Name()+"$")
	child.Env = append(os.Environ(), "AIS_CHILD_TEST=1", "TMPDIR="+dir)
	out, err := child.CombinedOutput() // also waits for the rack, which shares the output
	if fmt.Sprint(err) != "signal: killed" {
		t.Fatalf("got %v, want a killed process\n%s", err, out)
	}
	// The rack removes its directory only after the mounts have gone and the loop devices have released their images.
	left, err := os.ReadDir(dir)
	must(t, err)
	if len(left) > 0 {
		t.Errorf("got %v, want nothing left\n%s", left, out)
	}
}
