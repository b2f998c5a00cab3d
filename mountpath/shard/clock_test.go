package shard

import (
	"testing"
	"time"
)

func TestCorrectedClockPutsOffNoInspection(t *testing.T) {
	_, f := folderOf(t, 1)
	for i := range f.inspected.times {
		f.inspected.times[i] = time.Now().Add(9 * time.Hour).UnixMilli()
	}
	if oldest, _ := f.Inspection(); oldest > time.Now().UnixMilli() {
		t.Errorf("the shards count as verified at %v", time.UnixMilli(oldest))
	}
}
