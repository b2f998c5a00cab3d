package volume

import (
	"bytes"
	"testing"
	"testing/synctest"
	"time"

	"github.com/ais/ais/disk"
	"github.com/ais/ais/internal/storage/space"
)

func TestPacePausesOnlyForRequests(t *testing.T) {
	const work = 10 * time.Millisecond
	for name, c := range map[string]struct {
		requests bool
		free     int64
		want     time.Duration
	}{
		"requests":       {true, 1 << 40, restFactor * work},
		"no requests":    {false, 1 << 40, 0},
		"space is short": {true, 0, 0},
	} {
		synctest.Test(t, func(t *testing.T) {
			s, config := &Store{gate: newGate()}, DefaultConfig()
			s.config.Store(&config)
			s.space.s, s.space.Account = s, space.New(disk.NewMem(disk.Options{Capacity: max(c.free, 4096)}), "/")
			s.space.SetReserve(func(int64) int64 { return 1 << 30 })
			if err := s.space.look(); err != nil {
				t.Fatal(err)
			}
			s.gate.enter() // long before the work
			var p pace
			p.resume(t.Context(), s)
			if <-time.After(work); c.requests {
				s.gate.enter()
			}
			p.stop(s) // as at the end of a volume
			began := time.Now()
			if p.resume(t.Context(), s); time.Since(began) != c.want {
				t.Errorf("%s: paused for %v, want %v", name, time.Since(began), c.want)
			}
		})
	}
}

// writebacks records the ranges whose writing was started early.
type writebacks struct {
	disk.File
	ranges []span
}

func (w *writebacks) Writeback(off, size int64) error {
	w.ranges = append(w.ranges, span{off, off + size})
	return nil
}

func TestLargeAppendStartsTheDiskEarly(t *testing.T) {
	f, err := disk.NewMem(disk.Options{}).OpenFile("/volume", disk.Create)
	if err != nil {
		t.Fatal(err)
	}
	const at, piece = 4160, 300_032
	data, w := noise(1, 5*piece), &writebacks{File: f}
	if err := writeOverlapped(w, [][]byte{data[:piece], data[piece : 2*piece], data[2*piece : 4*piece], data[4*piece:]}, at); err != nil {
		t.Fatal(err)
	}
	got := make([]byte, len(data))
	if _, err := f.ReadAt(got, at); err != nil || !bytes.Equal(got, data) {
		t.Errorf("the file has other bytes (%v)", err)
	}
	if len(w.ranges) != 2 || w.ranges[0] != (span{4096, 602112}) || w.ranges[1] != (span{602112, 1204224}) {
		t.Errorf("got the ranges %v, want the whole pages of the first two pairs of pieces", w.ranges)
	}
}
