package disk

import (
	"path/filepath"
	"testing"
)

func TestOnlyBirthsOfOneKindAreCompared(t *testing.T) {
	const time, inode = 1_700_000_000_000_000_000, 4711
	for _, c := range []struct {
		recorded, now uint64
		want          Provenance
	}{
		{time, time, Native},
		{time, time + 1, Copied},
		{inode, inode, Native},
		{inode, inode + 1, Copied},
		{inode, time, Unproven}, // the filesystem has begun to report times
		{time, inode, Unproven},
		{0, time, Unproven},
		{time, 0, Unproven},
		{0, 0, Unproven},
	} {
		if got := compareBirths(c.recorded, c.now); got != c.want {
			t.Errorf("recorded %d, now %d: got %d, want %d", c.recorded, c.now, got, c.want)
		}
	}
}

// Like mergerfs, procfs has no times of creation, and makes up its inode numbers.
func TestAnUnknownFilesystemGivesNoBirths(t *testing.T) {
	const name = "/proc/version"
	if got, err := BirthOf(OS(), name); got != 0 || err != nil {
		t.Errorf("got the birth %d and %v, want 0", got, err)
	}
	if got, err := ProvenanceOf(OS(), name, 4711); got != Unproven || err != nil {
		t.Errorf("got %d and %v, want Unproven", got, err)
	}
}

func TestAFileRecognizesItsCopy(t *testing.T) {
	name := filepath.Join(t.TempDir(), "file")
	var recorded uint64
	err := WriteWithBirth(OS(), name, func(birth uint64) []byte {
		recorded = birth
		return []byte("content")
	})
	if err != nil {
		t.Fatal(err)
	}
	for birth, want := range map[uint64]Provenance{recorded: Native, recorded - 1: Copied} {
		if got, err := ProvenanceOf(OS(), name, birth); got != want || err != nil {
			t.Errorf("recorded %d: got %d and %v, want %d", birth, got, err, want)
		}
	}
}
