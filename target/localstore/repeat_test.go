package localstore

import (
	"context"
	"testing"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/siteorder"
)

// markedTarget has a delete marker as the newest version of every key.
type markedTarget struct {
	Target
	marker ais.VersionID
}

func (m markedTarget) Head(context.Context, *ais.Bucket, string, ais.VersionID) (siteorder.History, error) {
	return siteorder.History{Records: []siteorder.Record{{Kind: siteorder.Marker, Version: m.marker, Created: ais.Stamp(m.marker), Modified: ais.Stamp{3}}}}, nil
}

func TestARepeatedDeleteIsAppliedOnce(t *testing.T) {
	r := &ais.DeleteRequest{Name: "cat", Bucket: &ais.Bucket{Versioning: ais.VersioningEnabled}, RepeatAfter: ais.MakeStamp(1, 5, 9, 20)}
	marked := markedTarget{marker: ais.VersionID{7}}
	if done, err := deleteOnce(t.Context(), marked, r); err != nil || !done.DeleteMarker || done.Version != marked.marker || done.Modified != (ais.Stamp{3}) {
		t.Errorf("deleted before: got %+v, %v, want the existing marker", done, err)
	}
	f := &fakeTarget{during: func() {}}
	r.Bucket = &ais.Bucket{}
	if _, err := deleteOnce(t.Context(), f, r); err != nil {
		t.Fatal(err)
	}
	// The times of all these objects are zero, as if their home's clock were far behind.
	for written, spared := range map[ais.Stamp]bool{ais.MakeStamp(1, 5, 2, 19): false, ais.MakeStamp(1, 4, 12, 99): false,
		ais.MakeStamp(1, 5, 2, 21): true, ais.MakeStamp(1, 6, 1, 1): true} {
		if err := f.deleted.Condition.Check(&ais.Object{Modified: written}); ais.IsKind(err, ais.Precondition) != spared || f.deleted.Condition.IsZero() {
			t.Errorf("an object with the stamp %s: got %v, want it spared: %t", written, err, spared)
		}
	}
}
