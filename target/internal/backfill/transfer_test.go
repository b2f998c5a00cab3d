package backfill

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/ais/ais/internal/disk/disktime"
	"github.com/ais/ais/mountpath/volume"
	"github.com/ais/ais/target/internal/diskset"
	"github.com/ais/ais/target/pacing"
)

func TestBackfillIsChargedOnlyForWhatArrives(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		budget := pacing.New(func() pacing.Limits { return pacing.Limits{Bandwidth: 100} })
		wait := func() time.Duration {
			began := time.Now()
			if err := budget.Wait(disktime.With(t.Context(), disktime.Move)); err != nil {
				t.Fatal(err)
			}
			return time.Since(began)
		}
		wait()
		var in diskset.Intake
		in.Count(nil, &volume.Item{Kind: volume.ItemEntry, Size: 1 << 30}, [][]byte{make([]byte, 100)})
		slot := transfer{opt: &Options{Budget: budget}, progress: &progress{}}
		slot.received(in.Gained())
		if got := wait(); got != time.Second {
			t.Errorf("a record of 100 bytes caused a wait of %v, want 1s", got)
		}
	})
}
