package disk

import (
	"errors"
	"testing"
)

func TestSyncedFilesAreWhatAPowerLossMustLeave(t *testing.T) {
	m := NewMem(Options{})
	if err := m.MkdirAll("/d"); err != nil {
		t.Fatal(err)
	}
	f, err := m.OpenFile("/d/f", Create)
	if err != nil {
		t.Fatal(err)
	}
	write := func(text string, off int64) error {
		_, err := f.WriteAt([]byte(text), off)
		return err
	}
	const absent = "no file"
	steps := []struct {
		name   string
		do     func() error
		want   string
		common int64 // with the content before
	}{
		{"a synced file", func() error { return errors.Join(write("one", 0), f.Sync()) }, absent, 0},
		{"its name", func() error { return m.SyncDir("/d") }, absent, 0},
		{"the name of its directory", func() error { return m.SyncDir("/") }, "one", 0},
		{"a write", func() error { return write("two", 3) }, "one", 3},
		{"a sync", f.Sync, "onetwo", 3},
		{"rot", func() error { return m.Corrupt("/d/f", 1, 'n'^'N') }, "oNetwo", 1},
		{"a truncation", func() error { return f.Truncate(4) }, "oNet", 4},
		{"a removal", func() error { return m.Remove("/d/f") }, absent, 0},
	}
	var files map[string]*Synced
	for _, step := range steps {
		if err := step.do(); err != nil {
			t.Fatal(err)
		}
		before := files["f"]
		files = m.SyncedFiles("/d", files)
		now := files["f"]
		got := absent
		if now != nil {
			got = string(now.Bytes(0, now.Size()))
		}
		if got != step.want {
			t.Fatalf("after %s: got %q, want %q", step.name, got, step.want)
		}
		if before != nil && now != nil && now.CommonPrefix(before) != step.common {
			t.Errorf("after %s: got %d common bytes, want %d", step.name, now.CommonPrefix(before), step.common)
		}
	}
}
