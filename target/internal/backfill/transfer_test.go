package backfill

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/ais/ais/target/internal/diskset"
	"github.com/ais/ais/target/internal/pacing"
	"github.com/ais/ais/volume"
)

// hundredBytes is a limit of 100 bytes a second.
type hundredBytes struct{}

func (hundredBytes) Bandwidth() int64 { return 100 }
func (hundredBytes) Multiplier() int  { return 1 }

func TestBackfillIsChargedOnlyForWhatArrives(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		pacer := pacing.New(hundredBytes{})
		wait := func() time.Duration {
			began := time.Now()
			if err := pacer.Wait(pacing.InBackground(t.Context())); err != nil {
				t.Fatal(err)
			}
			return time.Since(began)
		}
		wait()
		var in diskset.Intake
		in.Count(&volume.Item{Kind: volume.ItemEntry, Size: 1 << 30}, [][]byte{make([]byte, 200)})
		slot := transfer{opt: &Options{Pacer: pacer}, progress: &progress{}}
		slot.received(in.Gained())
		if got := wait(); got != time.Second {
			t.Errorf("a record that exceeds the limit by 100 bytes caused a wait of %v, want 1s", got)
		}
	})
}
