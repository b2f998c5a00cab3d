package shard

import (
	"math/rand/v2"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/ais/ais/internal/disk"
	"github.com/ais/ais/internal/disk/disktime"
)

// startAndMeasure opens a folder and asks for all that maintenance needs of each shard. It returns how many
// operations went to the files of shards.
func startAndMeasure(t *testing.T, m *disk.Mem, shards int) int64 {
	t.Helper()
	var visits atomic.Int64
	m.SetHook(func(op disk.Op) error {
		if strings.HasSuffix(op.Name, fileSuffix) {
			visits.Add(1)
		}
		return nil
	})
	defer m.SetHook(nil)
	f := openOn(t, m)
	defer f.Close()
	f.Measure()
	for i := range shards {
		h, err := f.HeaderAs(disktime.Client, nth(i))
		if err != nil || h.Size != bodyOf(i) || f.Size(nth(i)) != h.FileSize() || f.Written(nth(i)) < 0 {
			t.Fatalf("shard %d: got %+v, %v and a file of %d bytes", i, h, err, f.Size(nth(i)))
		}
		f.index.bytes -= h.FileSize()
	}
	if f.Len() != shards || f.Bytes() != 0 {
		t.Errorf("got %d shards and %d bytes too many, want %d shards", f.Len(), f.Bytes(), shards)
	}
	return visits.Load()
}

func bodyOf(i int) int64 { return int64(1+i%3) * Align }

func folderOf(t *testing.T, shards int) (*disk.Mem, *Folder) {
	m := disk.NewMem(disk.Options{})
	f := openOn(t, m)
	for i := range shards {
		write(t, f, nth(i), make([]byte, bodyOf(i)))
	}
	return m, f
}

func TestStartVisitsOnlyTheNewestShards(t *testing.T) {
	var visits []int64
	for _, shards := range []int{catalogBatch + 3, 10*catalogBatch + 3} {
		m, _ := folderOf(t, shards)
		visits = append(visits, startAndMeasure(t, m, shards))
	}
	if visits[0] != visits[1] {
		t.Errorf("got %d operations on shards, and %d with ten times as many", visits[0], visits[1])
	}
}

func TestCatalogIsOnlyACache(t *testing.T) {
	const shards = 2 * catalogBatch
	for name, spoil := range map[string]func(m *disk.Mem, file string) (*disk.Mem, error){
		"missing, as after an upgrade": func(m *disk.Mem, file string) (*disk.Mem, error) { return m, m.Remove(file) },
		"damaged": func(m *disk.Mem, file string) (*disk.Mem, error) {
			for i := range int64(shards) {
				if err := m.Corrupt(file, i*entrySize+i%entrySize, 0x10); err != nil {
					return nil, err
				}
			}
			return m, nil
		},
		"lost with the power": func(m *disk.Mem, _ string) (*disk.Mem, error) {
			for _, dir := range []string{"/", "/d", testDir} {
				if err := m.SyncDir(dir); err != nil {
					return nil, err
				}
			}
			return m.Crash(rand.New(rand.NewPCG(1, 1)), disk.LoseAll), nil
		},
	} {
		m, f := folderOf(t, shards)
		m, err := spoil(m, f.catalogName())
		if err != nil {
			t.Fatal(err)
		}
		if startAndMeasure(t, m, shards) == 0 {
			t.Errorf("%s: no shard was visited", name)
		}
		if visits := startAndMeasure(t, m, shards); visits != 0 {
			t.Errorf("%s: got %d operations on shards at the second start, want none", name, visits)
		}
	}
}

func TestCatalogForgetsRemovedShards(t *testing.T) {
	const kept = 10
	m, f := folderOf(t, kept)
	for i := range 2 * outdatedFree {
		write(t, f, nth(kept+i), make([]byte, Align))
		if err := f.Remove(nth(kept + i)); err != nil {
			t.Fatal(err)
		}
	}
	size, err := m.Stat(f.catalogName())
	if most := int64(outdatedFree+2*catalogBatch) * entrySize; err != nil || size > most {
		t.Errorf("got a catalog of %d bytes and %v, want at most %d", size, err, most)
	}
	if visits := startAndMeasure(t, m, kept); visits != 0 {
		t.Errorf("got %d operations on shards, want none", visits)
	}
}
