package health

import (
	"io/fs"
	"testing"
	"testing/synctest"
	"time"

	"github.com/ais/ais/internal/disk"
)

func TestASlowReadOfTheIdentityIsProgressOfAProbe(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		for takes, want := range map[time.Duration]bool{0: false, 5 * time.Second: true} {
			var r probeRun
			r.run(disk.NewMem(disk.Options{}), Disk{Verify: func() error {
				<-time.After(takes)
				return fs.ErrNotExist
			}})
			if got := r.advanced(); got != want {
				t.Errorf("after an answer in %v, the probe has advanced: got %t, want %t", takes, got, want)
			}
		}
	})
}
