package archive

import (
	"fmt"
	"testing"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/test/jobtest"
)

// countingIndex has versions in one bucket.
type countingIndex struct {
	bucket  string
	lookups int
}

func (x *countingIndex) HoldsArchived(b *ais.Bucket, _ ais.ArchiveState) bool {
	x.lookups++
	return b.Name == x.bucket
}

func TestDetectorLooksAtIdleBucketsInTurn(t *testing.T) {
	const turns = 3
	r := jobtest.New(t, 1)
	index := &countingIndex{}
	for i := range turns * idleAtOnce {
		index.bucket = fmt.Sprintf("cold%04d", i)
		r.CreateBucket(index.bucket, map[string]string{ais.PropertyArchive: "far/cold/" + index.bucket})
	}
	kind := New(Needs{Index: index})
	for turn := 1; turn <= 2*turns; turn++ {
		index.lookups = 0
		found := len(kind.Detect(r.Env, time.Now())) > 0
		if want := turn >= turns; found != want || index.lookups > idleAtOnce+1 {
			t.Errorf("turn %d: found is %v after %d lookups, want %v after at most %d", turn, found, index.lookups, want, idleAtOnce+1)
		}
	}
	index.bucket = ""
	if found := kind.Detect(r.Env, time.Now()); len(found) > 0 {
		t.Errorf("with empty queues: got %v", found)
	}
}
