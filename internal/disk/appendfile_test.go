package disk

import (
	"bytes"
	"crypto/rand"
	"errors"
	"path/filepath"
	"slices"
	"testing"

	"github.com/ais/ais/test/loopfs"
)

func TestSmallAppendsTakeTheirSizeOnBtrfs(t *testing.T) {
	const appends, appendBytes = 200, 4200
	dir := loopfs.Mount(t, "btrfs", filepath.Join(t.TempDir(), "image"), 256<<20)
	free := func() int64 {
		loopfs.Run(t, "btrfs", "filesystem", "sync", dir)
		usage, err := OS().Usage(dir)
		check(t, err)
		return usage.Free
	}
	before := free()
	f, err := OS().OpenFile(dir+"/volume", Create|Appends)
	check(t, err)
	defer func() { check(t, f.Close()) }()
	content := make([]byte, appends*appendBytes)
	_, _ = rand.Read(content) // it never fails
	check(t, f.Preallocate(0, int64(len(content))))
	var end int64
	for record := range slices.Chunk(content, appendBytes) {
		n, err := f.WriteVec([][]byte{record[:100], nil, record[100:4100], record[4100:]}, end)
		check(t, errors.Join(err, f.Sync()))
		end += int64(n)
	}

	if used := before - free(); used > end+end/4 {
		t.Errorf("%d bytes take %d", end, used)
	}
	got, err := OS().ReadFile(dir + "/volume")
	if err != nil || !bytes.Equal(got, content) {
		t.Errorf("read %d bytes that differ from the %d written, error %v", len(got), len(content), err)
	}
	if err := f.Preallocate(end, 1<<30); !IsFull(err) {
		t.Errorf("a reservation beyond the filesystem: got %v", err)
	}
}
