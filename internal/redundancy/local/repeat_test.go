package local

import (
	"context"
	"testing"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/redundancy/siteorder"
)

// markedTarget has a delete marker as the newest version of every key.
type markedTarget struct {
	Target
	marker ais.VersionID
}

func (m markedTarget) Stat(context.Context, *ais.Bucket, string, *ais.VersionID) (*ais.Object, error) {
	return nil, ais.NounErrorf(ais.NotFound, ais.NounMarker, "%s", m.marker)
}

func (m markedTarget) History(context.Context, *ais.Bucket, string) (siteorder.History, error) {
	return siteorder.History{Records: []siteorder.Record{{Kind: siteorder.Marker, Version: m.marker, Created: ais.Stamp(m.marker), Modified: ais.Stamp{3}}}}, nil
}

func TestARepeatedDeleteIsAppliedOnce(t *testing.T) {
	r := &ais.DeleteRequest{Name: "cat", RepeatOfUnix: 2000}
	marked := markedTarget{marker: ais.VersionID{7}}
	if done, err := deleteOnce(t.Context(), marked, r); err != nil || !done.DeleteMarker || done.Version != marked.marker || done.Modified != (ais.Stamp{3}) {
		t.Errorf("deleted before: got %+v, %v, want the existing marker", done, err)
	}
	f := &fakeTarget{during: func() {}, object: ais.Object{ModifiedUnix: 2001}}
	if _, err := deleteOnce(t.Context(), f, r); !ais.IsKind(err, ais.Precondition) || f.deleted.Name != "" {
		t.Errorf("written since: got %v and the delete %+v", err, f.deleted)
	}
	f.object.ModifiedUnix = 1999
	_, err := deleteOnce(t.Context(), f, r)
	if pin := f.deleted.Condition.IfNewest; err != nil || pin == nil || pin.ModifiedUnix != 1999 {
		t.Errorf("still there: got %v and the delete %+v, want one of that object only", err, f.deleted)
	}
}
