package health

import (
	"io/fs"
	"testing"

	"github.com/ais/ais/internal/disk"
)

func TestReadingTheIdentityIsProgressOfAProbe(t *testing.T) {
	var r probeRun
	r.run(disk.NewMem(disk.Options{}), Disk{Verify: func() error { return fs.ErrNotExist }})
	if !r.advanced() {
		t.Error("the disk has answered, but the probe has not advanced")
	}
	if r.advanced() {
		t.Error("the same answer counts twice")
	}
}
