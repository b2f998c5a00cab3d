package removebucket

import (
	"testing"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/test/jobtest"
)

func TestRemovedBucketIsKeptForItsPeriod(t *testing.T) {
	r := jobtest.New(t, 1)
	removed := time.Unix(1e6, 0)
	b := r.Apply(control.BucketCreate{Bucket: (&ais.Bucket{Name: "docs"}).WithUndo(time.Hour, time.Unix(1, 0))}).Bucket
	r.Apply(control.BucketRemove{ID: b.ID, Revision: b.Revision, TimeUnix: removed.UnixMilli()})
	for want, age := range []time.Duration{time.Hour - time.Millisecond, time.Hour} {
		now := removed.Add(age)
		eraseExpired(t.Context(), r.Env, now)
		if got := len(due(r.Env.State.View(), now)); got != want {
			t.Errorf("after %s: got %d jobs, want %d", age, got, want)
		}
	}
}
