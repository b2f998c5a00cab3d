package thrash

import (
	"bytes"
	"encoding/binary"
	"math/rand/v2"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/ais/ais/internal/disk"
)

const testRecordBytes = 256

// diskWith makes a disk with one volume for each list of origin LSNs.
func diskWith(t *testing.T, volumes ...[]uint64) (mount string, files []string) {
	t.Helper()
	mount = t.TempDir()
	dir := filepath.Join(mount, ".ais", "volumes")
	if err := os.MkdirAll(dir, 0o700); err != nil {
		t.Fatal(err)
	}
	for i, lsns := range volumes {
		var content []byte
		for _, lsn := range lsns {
			r := bytes.Repeat([]byte{1}, testRecordBytes)
			clear(r[:headBytes])
			copy(r, recordMagic)
			binary.LittleEndian.PutUint64(r[headOriginLSN:], lsn)
			binary.LittleEndian.PutUint64(r[headStoredLength:], testRecordBytes-headBytes)
			content = append(content, r...)
		}
		files = append(files, filepath.Join(dir, string(rune('a'+i))+".vol"))
		if err := os.WriteFile(files[i], content, 0o600); err != nil {
			t.Fatal(err)
		}
	}
	return mount, files
}

func mustRead(t *testing.T, file string) []byte {
	t.Helper()
	content, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	return content
}

func TestDropRecordsRemovesTheNewestOfAllVolumes(t *testing.T) {
	for _, keepSize := range []bool{false, true} {
		mount, files := diskWith(t, []uint64{1, 4, 6}, []uint64{2, 3, 5})
		newest, err := newestRecords(mount, time.Time{}, 3)
		if err != nil {
			t.Fatal(err)
		}
		if err := dropRecords(disk.OS(), newest, keepSize); err != nil {
			t.Fatal(err)
		}
		left, err := newestRecords(mount, time.Time{}, 10)
		if err != nil || len(left) != 3 || left[0].lsn != 3 {
			t.Errorf("keepSize %t: got %+v, %v, want records 3, 2 and 1", keepSize, left, err)
		}
		if size := len(mustRead(t, files[0])); (size == 3*testRecordBytes) != keepSize {
			t.Errorf("keepSize %t: the volume has %d bytes", keepSize, size)
		}
	}
}

func TestRotRecordsSparesOlderRecords(t *testing.T) {
	mount, files := diskWith(t, []uint64{1, 2, 3, 4, 5, 6})
	before := mustRead(t, files[0])
	newest, err := newestRecords(mount, time.Time{}, 4)
	if err != nil {
		t.Fatal(err)
	}
	if damaged, err := rotRecords(disk.OS(), newest, rand.New(rand.NewPCG(1, 2))); err != nil || damaged != 2 {
		t.Fatalf("got %d damaged records, %v, want 2", damaged, err)
	}
	var changed []int
	for i, b := range mustRead(t, files[0]) {
		if b != before[i] {
			changed = append(changed, i/testRecordBytes)
		}
	}
	if len(changed) != 2 || changed[0] < 2 || changed[1] != changed[0]+2 {
		t.Errorf("got changes in records %v, want every second one of the last four", changed)
	}
}
