package target

import (
	"context"
	"slices"
	"testing"
	"testing/synctest"

	"github.com/ais/ais"
)

// admissions admits all, and notes what it is asked.
type admissions struct{ sizes, staged []int64 }

func (a *admissions) Await(_ context.Context, _ *ais.Bucket, size int64) error {
	a.sizes = append(a.sizes, size)
	return nil
}

func (a *admissions) Explain(_ context.Context, _ *ais.Bucket, staged int64, _ error) error {
	a.staged = append(a.staged, staged)
	return ais.Errorf(ais.Unavailable, "try again")
}

func TestOnlyNewWritesAreAdmittedAndOnlyBeforeTheirBodies(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := newRig(t, 0)
		r.start()
		defer r.end()
		var got admissions
		r.opt.Admission = &got
		b := &ais.Bucket{ID: 1}
		body := make([]byte, 3*ais.ExtentMax)
		_, err := r.Put(t.Context(), putRequest(b, "object", body))
		if err == nil {
			_, err = r.CreateUpload(t.Context(), b, "upload", ais.Attributes{})
		}
		if err == nil {
			_, err = r.Delete(t.Context(), &ais.DeleteRequest{Bucket: b, Name: "object"})
		}
		if want := []int64{3 * ais.ExtentMax, 0}; err != nil || !slices.Equal(got.sizes, want) || len(got.staged) > 0 {
			t.Fatalf("got %+v and %v, want the sizes %v", got, err, want)
		}

		r.opt.AwaitRoom = func(_ context.Context, _ *ais.Bucket, size int64) error {
			if size < 0 {
				return ais.NounErrorf(ais.Exhausted, ais.NounSpace, "a disk is full")
			}
			return nil
		}
		_, err = r.Put(t.Context(), putRequest(b, "refused", body))
		if want := []int64{2 * ais.ExtentMax}; !ais.IsKind(err, ais.Unavailable) || !slices.Equal(got.staged, want) {
			t.Errorf("got %v after %v staged bytes, want the explanation after %v", err, got.staged, want)
		}
	})
}
