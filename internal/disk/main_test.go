package disk_test

import (
	"testing"

	"github.com/ais/ais/internal/disk"
	"github.com/ais/ais/internal/disk/disktest"
)

func TestMain(m *testing.M) {
	disk.NewFaulty = func(inner disk.FS, hook disk.Hook) disk.HookedFS { return disktest.NewFaulty(inner, hook) }
	m.Run()
}
