package control

import (
	"testing"
	"time"

	"github.com/ais/ais"
)

func TestRestoredBytesAreExemptWhileTheirOriginalsAreKept(t *testing.T) {
	const day = 24 * time.Hour
	now := time.Unix(1e9, 0)
	ago := func(d time.Duration) int64 { return now.Add(-d).UnixMilli() }
	b := (&ais.Bucket{ID: 1, Snapshots: []ais.Snapshot{{Name: "kept", CreatedUnix: ago(30 * day)}}}).WithUndo(7*day, now)
	rollback := func(snapshot string, age time.Duration, bytes int64) *Xaction {
		return &Xaction{Kind: RollbackKind, Scope: XactionScope{Bucket: 1}, State: XactionCompleted, Created: ago(age), Ended: ago(age),
			Parameters: map[string]string{RollbackSnapshot: snapshot}, Progress: Progress{Bytes: bytes}}
	}
	elsewhere := rollback("", day, 60)
	elsewhere.Scope.Bucket = 2
	for name, c := range map[string]struct {
		jobs       []*Xaction
		noncurrent int64
		want       int64
	}{
		"within the period":           {[]*Xaction{rollback("", 7*day, 60), rollback("", day, 5)}, 1, 65},
		"after the period":            {[]*Xaction{rollback("", 9*day, 60)}, 1, 0},
		"the originals were erased":   {[]*Xaction{rollback("", day, 60)}, 0, 0},
		"a snapshot counts once":      {[]*Xaction{rollback("kept", 9*day, 60), rollback("kept", 20*day, 30)}, 1, 60},
		"the snapshot was removed":    {[]*Xaction{rollback("gone", 9*day, 60)}, 1, 0},
		"a newer snapshot, same name": {[]*Xaction{rollback("kept", 40*day, 60)}, 1, 0},
		"never more than the quota":   {[]*Xaction{rollback("", day, 60), rollback("", day, 60)}, 1, 100},
		"another bucket":              {[]*Xaction{elsewhere}, 1, 0},
	} {
		u := ais.Usage{Objects: 6, Versions: 6 + c.noncurrent, Bytes: 180}
		if got := QuotaExempt(&View{xactions: c.jobs}, ais.Quota{Bytes: 100}, []*ais.Bucket{&b}, u, now); got != c.want {
			t.Errorf("%s: got %d, want %d", name, got, c.want)
		}
	}
}
