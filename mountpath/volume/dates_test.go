package volume

import (
	"testing"
	"time"

	"github.com/ais/ais/internal/disk"
)

func TestCorrectedClockStopsNoMaintenance(t *testing.T) {
	for _, restart := range []bool{false, true} {
		b := newBench(t, disk.NewMem(disk.Options{}))
		const present = 1 << 40
		b.now.Store(present + (9 * time.Hour).Milliseconds())
		b.start()
		b.put("k", nil)
		id := b.s.Inspections()[0].Volume
		if err := b.s.SetChecked(id); err != nil {
			t.Fatal(err)
		}
		if restart {
			b.end()
		}
		b.now.Store(present)
		if restart {
			b.start()
		}
		if err := b.s.lowerFutureDates(); err != nil {
			t.Fatal(err)
		}
		if row, _ := b.s.file(id).known(); max(row.LastUnix, row.Checked) > b.now.Load() {
			t.Errorf("restart %v: written at %d and inspected at %d, but it is %d", restart, row.LastUnix, row.Checked, b.now.Load())
		}
		b.end()
	}
}
