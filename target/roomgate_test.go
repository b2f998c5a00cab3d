package target

import (
	"context"
	"testing"
	"testing/synctest"

	"github.com/ais/ais"
	"github.com/ais/ais/mountpath/volume"
)

func TestEachReplicatedExtentWaitsForRoom(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := newRig(t, 0)
		r.start()
		defer r.end()
		r.opt.Coding = func(_ ais.BucketID, size int64) *volume.Coding {
			return &volume.Coding{Size: size, Data: 2, Open: func(context.Context, int64) (volume.Stripe, error) {
				return nil, ais.Errorf(ais.Unavailable, "a holder is away")
			}}
		}
		room := 3 // extents
		r.opt.AwaitRoom = func(_ context.Context, _ *ais.Bucket, size int64) error {
			if size < 0 {
				room--
			}
			if room < 0 {
				return ais.Errorf(ais.Exhausted, "no room")
			}
			return nil
		}
		b := &ais.Bucket{ID: 1}
		body := make([]byte, 2*ais.ExtentMax)
		_, first := r.Put(t.Context(), putRequest(b, "first", body))
		_, second := r.Put(t.Context(), putRequest(b, "second", body))
		if first != nil || !ais.IsKind(second, ais.Exhausted) {
			t.Errorf("got %v and %v, want room for only the first", first, second)
		}
	})
}
