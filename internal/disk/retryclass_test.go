package disk

import (
	"path/filepath"
	"testing"

	"github.com/ais/ais/internal/disk/disktime"
)

// Stores and shard folders put RetryShortage above the Watch of their mountpath.
func TestClassesReachTheSchedulerThroughRetries(t *testing.T) {
	for name, use := range map[string]func(FS, File){
		"As":       func(_ FS, f File) { _ = As(f, disktime.Repair).Sync() },
		"Load":     func(_ FS, f File) { Load(As(f, disktime.Repair)) },
		"Schedule": func(fsys FS, _ File) { Schedule(fsys, disktime.Repair, func() {}) },
	} {
		var traffic Traffic
		fsys := RetryShortage(RetryShortage(Watch(OS(), &traffic), nil, nil), nil, nil)
		f, err := fsys.OpenFile(filepath.Join(t.TempDir(), "f"), Create)
		if err != nil {
			t.Fatal(err)
		}
		use(fsys, f)
		if !traffic.scheduler.Shared() {
			t.Errorf("%s: the scheduler saw no repair", name)
		}
		if err := f.Close(); err != nil {
			t.Error(err)
		}
	}
}
