package target

import (
	"testing"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/siteorder"
)

// pair makes the bucket a paired one with versioning, and returns the condition for a version from another site.
func (s *script) pair(created ais.Stamp) ais.Condition {
	b := *s.b
	b.Versioning, b.Properties = ais.VersioningEnabled, map[string]string{ais.PropertyPaired: "0"}
	s.b = &b
	return ais.Condition{Arrival: &ais.Arrival{Version: ais.VersionID(created), Created: created}}
}

// The other site's clock is far ahead, and the new home has nothing of the key yet.
func TestPairedWriteFollowsAVersionOnANeighbor(t *testing.T) {
	runScript(t, 2, 2, func(s *script) {
		arrival := s.pair(ais.MakeStamp(0xfffe, 1<<38, 0, 0))
		s.wantAcknowledged(s.startWrite(2, s.key, "arrived", arrival))
		s.sleep(2 * stableEvery)
		s.fill(false)
		s.addNode()
		again := s.startWrite(3, s.key, "again", arrival)
		<-again.done
		wantError(t, "the same arrival again", again.err, ais.Precondition, ais.NounArrival)
		s.wantAcknowledged(s.startPut(3, "later"))
		s.wantValue("later", 3)
		s.awaitBackfill(3)
		s.wantValue("later", 3)
	})
}

// A stamp of another cluster can look as if the new home had given it, and so as if nothing could be newer.
func TestPairedReadTrustsNoForeignStamp(t *testing.T) {
	runScript(t, 2, 2, func(s *script) {
		s.pair(ais.Stamp{})
		s.wantAcknowledged(s.startPut(2, "current"))
		s.sleep(2 * stableEvery)
		s.fill(false)
		s.addNode()
		s.wantAcknowledged(s.startWrite(3, s.key, "ancient", s.pair(ais.MakeStamp(9, 9, s.nodes[3].target.clock.Epoch(), 9))))
		s.wantValue("current", 3)
	})
}

func TestExpiryStaysBelowAnUnseenWrite(t *testing.T) {
	r := runningRig(t)
	for _, v := range []ais.Versioning{ais.VersioningEnabled, ais.VersioningSuspended} {
		b := &ais.Bucket{ID: ais.BucketID(v), Versioning: v, Properties: map[string]string{ais.PropertyPaired: "0"}}
		old, err := r.Put(t.Context(), putRequest(b, "key", []byte("old")))
		if err != nil {
			t.Fatal(err)
		}
		there := siteorder.History{Records: []siteorder.Record{siteorder.RecordOf(old)}}
		unseen := there.Next(time.Unix(0, 0), 1<<40)
		due := ais.Condition{IfMatch: []ais.ETag{old.Attributes.ETag}, IfModifiedTime: old.ModifiedUnix / 1000}
		if _, err := r.Delete(t.Context(), &ais.DeleteRequest{Bucket: b, Name: "key", Condition: due}); err != nil {
			t.Fatal(err)
		}
		h, err := r.History(t.Context(), b, "key")
		marker := h.Newest()
		if err != nil || marker.Kind != siteorder.Marker || !old.Created.Less(marker.Created) || !marker.Created.Less(unseen) {
			t.Errorf("versioning %d: got %+v, %v, want a marker between %v and %v", v, marker, err, old.Created, unseen)
		}
		due = ais.Condition{IfSize: new(int64(0)), IfModifiedTime: marker.ModifiedUnix / 1000, IfNewest: &ais.Newest{Version: marker.Version}}
		_, err = r.Delete(t.Context(), &ais.DeleteRequest{Bucket: b, Name: "key", Version: &marker.Version, Condition: due})
		wantError(t, "the expiry of an earlier marker", err, ais.Precondition, ais.NounNewest)
		due.IfNewest.ModifiedUnix = marker.ModifiedUnix
		if _, err := r.Delete(t.Context(), &ais.DeleteRequest{Bucket: b, Name: "key", Version: &marker.Version, Condition: due}); err != nil {
			t.Errorf("versioning %d: expiry of the marker: %v", v, err)
		}
	}
}

func TestExpiryOfAVersionThatBecameCurrentIsRefused(t *testing.T) {
	r := runningRig(t)
	b := &ais.Bucket{ID: 1, Versioning: ais.VersioningEnabled}
	var versions []ais.VersionID
	for _, value := range []string{"first", "second", "third"} {
		o, err := r.Put(t.Context(), putRequest(b, "key", []byte(value)))
		if err != nil {
			t.Fatal(err)
		}
		versions = append(versions, o.Version)
	}
	r.delete(b, "key", &versions[2])

	_, err := r.Delete(t.Context(), &ais.DeleteRequest{Bucket: b, Name: "key", Version: &versions[1], Noncurrent: true})
	wantError(t, "the expiry of the current version", err, ais.Precondition, ais.NounNewest)
	done, err := r.Delete(t.Context(), &ais.DeleteRequest{Bucket: b, Name: "key", Version: &versions[0], Noncurrent: true})
	if err != nil || !done.Existed {
		t.Errorf("the expiry of an older version: got %+v, %v", done, err)
	}
	r.want(b, "key", []byte("second"))
}
