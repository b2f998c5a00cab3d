package mountpath

import (
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/disk"
)

func TestEnableWaitsOnlyForADiskThatIsBusy(t *testing.T) {
	for name, test := range map[string]struct {
		perSecond  disk.Activity
		sync, want time.Duration
	}{
		"busy":            {disk.Activity{Requests: 100, Busy: time.Second}, 35 * time.Second, 35 * time.Second},
		"hung":            {disk.Activity{Busy: time.Second}, time.Hour, patienceDefault},
		"frozen":          {disk.Activity{Requests: 1, Busy: time.Millisecond}, time.Hour, patienceDefault},
		"frozen and busy": {disk.Activity{Requests: 100, Busy: time.Second}, time.Hour, busyPatience},
	} {
		synctest.Test(t, func(t *testing.T) {
			mem := newDisk(t)
			s := mustOpen(t, options(mem, "/a", "/b"))
			p := s.Paths()[1]
			if _, err := s.Lose(t.Context(), map[ais.MountpathID]*ais.SlotSet{p.ID: nil}, 1, true); err != nil {
				t.Fatal(err)
			}
			mem.SetHook(func(op disk.Op) error {
				if op.Kind == disk.OpSync && strings.HasPrefix(op.Name, identityName(p.Dir)) {
					<-time.After(test.sync)
				}
				return nil
			})
			began := time.Now()
			s.files.activity = func(disk.FS, uint64) disk.Activity {
				seconds := time.Since(began) / time.Second
				return disk.Activity{Requests: test.perSecond.Requests * int64(seconds), Busy: test.perSecond.Busy * seconds}
			}

			_, err := s.Enable(t.Context(), p.ID, "")
			succeeds := test.want == test.sync
			if took := time.Since(began); took != test.want || (err == nil) != succeeds {
				t.Errorf("%s: got %v after %v, want success %t after %v", name, err, took, succeeds, test.want)
			}
			<-time.After(test.sync)
		})
	}
}
