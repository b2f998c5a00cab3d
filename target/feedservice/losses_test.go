package feedservice

import (
	"testing"
	"time"

	"github.com/ais/ais"
)

func TestLossSuspendsArchiveCleanup(t *testing.T) {
	b := &ais.Bucket{Properties: map[string]string{ais.PropertyArchiveIntact: "1"}}
	next, changed := afterLoss(nil, b, time.Now())
	if !changed || next.ArchiveIntact(1) || next.HasFeed() || !b.ArchiveIntact(1) {
		t.Errorf("changed %v, properties %v, those of the original %v", changed, next.Properties, b.Properties)
	}
	if _, changed := afterLoss(nil, &next, time.Now()); changed {
		t.Error("a bucket without a feed or an intact archive was changed")
	}
}
