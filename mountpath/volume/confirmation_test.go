package volume

import (
	"errors"
	"io/fs"
	"strings"
	"syscall"
	"testing"

	"github.com/cockroachdb/pebble/v2"

	"github.com/ais/ais/internal/disk"
)

func (c *script) wantConfirmed(when string, want bool) {
	c.t.Helper()
	if got := c.s.SetsConfirmed(); got != want {
		c.t.Errorf("%s: got confirmed %t, want %t", when, got, want)
	}
	_, err := c.s.opt.FS.Stat(c.s.revivedFile())
	if errors.Is(err, fs.ErrNotExist) != want {
		c.t.Errorf("%s: the file %s gives %v", when, RevivedName, err)
	}
}

func TestSetsStayConfirmedUntilARebuild(t *testing.T) {
	c := newScript(t)
	c.wantConfirmed("a new store", true)
	c.put("k", noise(1, 500))
	for _, rebuild := range []bool{false, true} {
		c.must(c.stop(true))
		c.reopen(rebuild)
		c.wantConfirmed("after a start", !rebuild)
	}
	c.must(c.s.ConfirmSets(func() bool { return false }))
	c.wantConfirmed("after an outdated repair", false)
	c.must(c.s.ConfirmSets(func() bool { return true }))
	c.must(c.stop(true))
	c.reopen(false)
	c.wantConfirmed("after a repair and a start", true)
}

func TestConfirmingAgainFlushesNothing(t *testing.T) {
	c := newScript(t)
	c.put("k", noise(1, 500))
	c.must(c.s.ConfirmSets(func() bool { return true }))
	if c.s.flushDue.Load() {
		t.Error("got a flush of the index, want none for a store that was confirmed")
	}
	c.wantConfirmed("after the repair", true)
}

func TestDoubtSurvivesAPowerLossWithoutRoomForTheFile(t *testing.T) {
	c := newScript(t)
	c.put("k", noise(1, 500))
	c.mem.SetHook(func(op disk.Op) error {
		if op.Kind.Changes() && strings.Contains(op.Name, RevivedName) {
			return syscall.ENOSPC
		}
		return nil
	})
	c.must(c.s.DoubtSets(t.Context()))
	d := c.after(disk.LoseAll)
	d.begin(false)
	d.wantConfirmed("after the power loss", false)
	d.must(d.stop(false))
}

// Release 0.5.0 writes and removes the file, and never changes the row.
func TestSetsAreConfirmedOnlyIfNeitherReleaseDoubtsThem(t *testing.T) {
	for _, test := range []struct {
		name       string
		row        confirmation
		file, want bool
	}{
		{"an upgrade", noConfirmation, false, true},
		{"an upgrade during a revival", noConfirmation, true, false},
		{"a revival after going back", setsConfirmed, true, false},
		{"a revival that 0.5.0 may not have seen", setsDoubted, false, false},
	} {
		c := newScript(t)
		c.put("k", noise(1, 500))
		c.must(c.s.db.Delete(confirmationKey(), pebble.NoSync))
		if test.row != noConfirmation {
			c.must(c.s.db.Set(confirmationKey(), []byte{byte(test.row)}, pebble.NoSync))
		}
		if test.file {
			c.must(c.s.writeRevivedFile())
		}
		for range 2 { // the second start has only the row
			c.must(c.stop(true))
			c.reopen(false)
			c.wantConfirmed(test.name, test.want)
			_ = c.s.opt.FS.Remove(c.s.revivedFile())
		}
	}
}
