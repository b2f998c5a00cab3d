package hdd

import (
	"bytes"
	"errors"
	"io/fs"
	"math/rand/v2"
	"os"
	"path/filepath"
	"testing"

	"golang.org/x/sys/unix"
)

func TestADriveLosesOnlyWhatItHadNotFlushed(t *testing.T) {
	const count = 64
	fill := func(b byte, pages int) []byte { return bytes.Repeat([]byte{b}, pages*pageBytes) }
	outcomes := map[string]bool{}
	for seed := range uint64(20) {
		d := newVolatileDrive(newFlushGate())
		go d.run()
		d.write(fill('f', count), 0)
		d.flush()
		d.write(fill('u', count), 0)
		lost := d.cutPower(rand.New(rand.NewPCG(seed, 0)))
		d.write(fill('l', count+1), 0)
		d.flush()
		d.restorePower()
		got := fill('?', count+1)
		d.read(got, 0)
		d.stop()

		flushed := bytes.Count(got, fill('f', 1))
		unflushed := bytes.Count(got, fill('u', 1))
		if flushed != lost || unflushed != count-lost || !bytes.HasSuffix(got, zeroPage[:]) {
			t.Errorf("seed %d: got %d old and %d new pages after a loss of %d, or a write from after the cut", seed, flushed, unflushed, lost)
		}
		switch lost {
		case 0:
			outcomes["none"] = true
		case count:
			outcomes["all"] = true
		default:
			outcomes["some"] = true
		}
	}
	if len(outcomes) != 3 {
		t.Errorf("got the losses %v, want none, some and all", outcomes)
	}
}

// syncer is a machine that writes one file and syncs it.
type syncer struct {
	ended  chan struct{}
	synced bool // before the kill
}

func (s *syncer) Kill() {
	select {
	case <-s.ended:
		s.synced = true
	default:
	}
}

func (s *syncer) Wait() { <-s.ended }

func TestAPowerCutKeepsOnlySyncedFiles(t *testing.T) {
	for _, filesystem := range []Filesystem{Ext4, XFS, Btrfs} {
		t.Run(string(filesystem), func(t *testing.T) {
			rack := Start(t)
			disk := rack.AddVolatile(t, filesystem)
			content := bytes.Repeat([]byte("content"), 10_000)
			synced := filepath.Join(disk.Dir, "synced")
			must(t, os.WriteFile(synced, content, 0o600))
			disk.Sync(t)

			m := &syncer{ended: make(chan struct{})}
			late := filepath.Join(disk.Dir, "late")
			begun := false
			rack.CutPower(t, m, []*Disk{disk}, rand.New(rand.NewPCG(1, 0)), func(flushes int) bool {
				if !begun {
					begun = true
					go func() {
						defer close(m.ended)
						if err := writeSynced(late, content); err != nil {
							t.Error(err)
						}
					}()
				}
				return flushes > 0
			})
			if m.synced {
				t.Error("a sync has returned although its flush was held")
			}
			got, err := os.ReadFile(synced)
			if err != nil || !bytes.Equal(got, content) {
				t.Errorf("the synced file: got %d bytes, error %v", len(got), err)
			}
			got, err = os.ReadFile(late)
			if err != nil && !errors.Is(err, fs.ErrNotExist) || len(got) > 0 {
				t.Errorf("the file whose first flush was cut: got %d bytes, error %v", len(got), err)
			}
		})
	}
}

func writeSynced(path string, content []byte) error {
	f, err := os.Create(path)
	if err != nil {
		return err
	}
	_, err = f.Write(content)
	return errors.Join(err, unix.Fdatasync(int(f.Fd())), f.Close())
}
