package target

import (
	"testing"

	"github.com/ais/ais"
)

// A repeated write must fail even where its result would look the same: equal bytes, or a marker on a marker.
func TestIfNewestAdmitsEachWriteOnce(t *testing.T) {
	r := runningRig(t)
	for _, v := range []ais.Versioning{ais.VersioningOff, ais.VersioningEnabled} {
		b, newest := &ais.Bucket{ID: ais.BucketID(v) + 1, Versioning: v}, ais.Newest{Absent: true}
		for i, marker := range []bool{false, false, true, true, false} {
			if marker && v == ais.VersioningOff {
				continue
			}
			condition, modified := ais.Condition{IfNewest: new(newest)}, int64(1000+i)
			write := func() (ais.VersionID, error) {
				if marker {
					done, err := r.Delete(t.Context(), &ais.DeleteRequest{Bucket: b, Name: "key", Condition: condition, ModifiedUnix: modified})
					return done.Version, err
				}
				q := putRequest(b, "key", []byte("same"))
				q.Condition, q.ModifiedUnix = condition, modified
				o, err := r.Put(t.Context(), q)
				if err != nil {
					return ais.VersionID{}, err
				}
				return o.Version, nil
			}
			version, err := write()
			if err != nil {
				t.Fatalf("versioning %d, write %d: %v", v, i, err)
			}
			_, err = write()
			wantError(t, "the same write again", err, ais.Precondition, ais.NounNewest)
			newest = ais.Newest{Version: version, ModifiedUnix: modified}
		}
	}
}
