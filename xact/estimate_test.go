package xact

import (
	"testing"
	"time"

	"github.com/ais/ais/cmap/control"
)

func TestEstimate(t *testing.T) {
	for _, c := range []struct {
		progress control.Progress
		percent  int64
		left     time.Duration
	}{
		{control.Progress{Objects: 5, Bytes: 5}, 0, 0},
		{control.Progress{Objects: 1, ObjectsTotal: 2, Bytes: 1, BytesTotal: 4}, 50, time.Minute},
		{control.Progress{Objects: 9, Bytes: 1, BytesTotal: 4}, 25, 3 * time.Minute},
		{control.Progress{Bytes: 4, BytesTotal: 4}, 99, 0},
		{control.Progress{Bytes: 1, BytesTotal: 1 << 50}, 0, estimateMax},
	} {
		if percent, left := Estimate(c.progress, time.Minute); percent != c.percent || left != c.left {
			t.Errorf("%+v: got %d%% and %s, want %d%% and %s", c.progress, percent, left, c.percent, c.left)
		}
	}
}
