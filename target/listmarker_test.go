package target

import (
	"slices"
	"testing"
	"time"

	"github.com/ais/ais"
)

// The new home fetches the marker, and leaves the large version on its neighbor. Lifecycle rules and undo count the age of
// that version from the marker's time.
func TestBackfillingHomeListsTheTimeOfADeleteMarker(t *testing.T) {
	runScript(t, 2, 2, func(s *script) {
		b := *s.b
		b.Versioning = ais.VersioningEnabled
		s.b = &b
		old := s.nodes[2].target
		if _, err := old.Put(s.ctx, putRequest(s.b, s.key, content("large", adoptMost+1))); err != nil {
			t.Fatal(err)
		}
		if _, err := old.Delete(s.ctx, &ais.DeleteRequest{Bucket: s.b, Name: s.key}); err != nil {
			t.Fatal(err)
		}
		history, err := old.History(s.ctx, s.b, s.key)
		if err != nil {
			t.Fatal(err)
		}
		s.sleep(2 * stableEvery)
		s.fill(false)
		s.addNode()
		s.wantValue(absent, 3)

		request := &ais.ListRequest{Bucket: s.b, Prefix: s.key, Versions: true, Limit: 10}
		page, err := s.nodes[3].target.list(s.ctx, s.Newest().Version(), request)
		if err != nil || len(page.Entries) < 2 {
			t.Fatalf("got %+v, %v, want the marker and the version", page, err)
		}
		if got, want := page.Entries[0], history.Newest().ModifiedUnix; !got.DeleteMarker || got.ModifiedUnix != want {
			t.Errorf("got %+v, want a marker with the time %d", got, want)
		}
	})
}

// The null version and the next one are on the neighbor, and the current one is on the new home.
func TestBackfillingHomeListsEachVersionOnce(t *testing.T) {
	runScript(t, 2, 2, func(s *script) {
		b := *s.b
		b.Versioning = ais.VersioningEnabled
		s.b = &b
		s.wantAcknowledged(s.startPut(2, "second"))
		s.sleep(2 * stableEvery)
		s.fill(false)
		s.addNode()
		s.wantAcknowledged(s.startPut(3, "third"))
		after := func(v *ais.VersionID) []ais.ListEntry {
			request := &ais.ListRequest{Bucket: s.b, Prefix: s.key, Versions: true, Limit: 10}
			if v != nil {
				request.After, request.AfterVersion = s.key, v
			}
			page, err := s.nodes[3].target.list(s.ctx, s.Newest().Version(), request)
			if err != nil {
				t.Fatal(err)
			}
			return slices.DeleteFunc(page.Entries, func(e ais.ListEntry) bool { return e.Name != s.key })
		}

		all := after(nil)
		if len(all) != 3 {
			t.Fatalf("got %+v, want three versions", all)
		}
		for i := range all {
			if rest := after(&all[i].Version); !slices.Equal(rest, all[i+1:]) {
				t.Errorf("after version %d: got %+v, want %+v", i, rest, all[i+1:])
			}
		}
		s.wantAcknowledged(s.startPut(3, "fourth"))
		short := &ais.ListRequest{Bucket: s.b, Prefix: s.key, Versions: true, Limit: 1, After: s.key, AfterVersion: &all[2].Version}
		page, err := s.nodes[3].target.list(s.ctx, s.Newest().Version(), short)
		if err != nil || page.Truncated && page.Next == s.key {
			t.Errorf("after the last version: got %+v, %v, want the end of the key", page, err)
		}
		if _, err := s.nodes[3].target.Delete(s.ctx, &ais.DeleteRequest{Bucket: s.b, Name: s.key, Version: &all[0].Version}); err != nil {
			t.Fatal(err)
		}
		if rest := after(&all[0].Version); len(rest) != 2 {
			t.Errorf("after a deleted version: got %+v, want the two older ones", rest)
		}
	})
}

const splitType = "text/split"

// splitKey leaves two large versions on the neighbor of the new home, node 3, above and below a small one that is on the home.
// It returns the three, oldest first.
func (s *script) splitKey() (versions []*ais.Object) {
	b := *s.b
	b.Versioning = ais.VersioningEnabled
	s.b = &b
	for _, size := range []int{adoptMost + 1, 100, adoptMost + 1} {
		data := content("version", size)
		request := putRequest(s.b, s.key, data)
		request.Seal = func() (ais.Attributes, error) { return ais.Attributes{ETag: tagOf(data), ContentType: splitType}, nil }
		o, err := s.nodes[2].target.Put(s.ctx, request)
		if err != nil {
			s.t.Fatal(err)
		}
		versions = append(versions, o)
	}
	s.sleep(2 * stableEvery)
	s.fill(false)
	s.addNode()
	r, err := s.nodes[3].target.Open(s.ctx, s.b, s.key, &versions[1].Version)
	if err != nil {
		s.t.Fatal(err)
	}
	if err := r.Close(); err != nil {
		s.t.Fatal(err)
	}
	return versions
}

func TestExpiryOnABackfillingHomeFetchesNoRecords(t *testing.T) {
	runScript(t, 2, 2, func(s *script) {
		versions := s.splitKey()
		home := s.nodes[3].target
		s.links.fetchDelay.Store(1) // so that fetches are counted

		_, err := home.Delete(s.ctx, &ais.DeleteRequest{Bucket: s.b, Name: s.key, Version: &versions[2].Version, Noncurrent: true})
		wantError(t, "the expiry of the current version", err, ais.Precondition, ais.NounNewest)
		for _, o := range versions[:2] {
			if _, err := home.Delete(s.ctx, &ais.DeleteRequest{Bucket: s.b, Name: s.key, Version: &o.Version, Noncurrent: true}); err != nil {
				t.Errorf("the expiry of an older version: %v", err)
			}
		}
		if got := s.links.fetches.Load(); got != 0 {
			t.Errorf("got %d fetches, want none", got)
		}
	})
}

// With undo the home needs the records, so it brings the small versions here once.
func TestFreeingOnABackfillingHomeFetchesEachVersionOnce(t *testing.T) {
	runScript(t, 2, 2, func(s *script) {
		const count = 10
		s.b = new(s.b.WithUndo(time.Second, time.Now()))
		var versions []ais.VersionID
		for range count + 1 {
			o, err := s.nodes[2].target.Put(s.ctx, putRequest(s.b, s.key, []byte("small")))
			if err != nil {
				t.Fatal(err)
			}
			versions = append(versions, o.Version)
		}
		s.sleep(2*stableEvery + time.Second)
		s.fill(false)
		s.addNode()
		s.links.fetchDelay.Store(1) // so that fetches are counted

		for _, v := range versions[:count] {
			if _, err := s.nodes[3].target.Delete(s.ctx, &ais.DeleteRequest{Bucket: s.b, Name: s.key, Version: &v, Noncurrent: true}); err != nil {
				t.Fatal(err)
			}
		}
		if got := s.links.fetches.Load(); got > 2*count {
			t.Errorf("got %d fetches for %d versions", got, count)
		}
	})
}

func TestBackfillingHomeCallsNoOlderVersionTheLatest(t *testing.T) {
	runScript(t, 2, 2, func(s *script) {
		local := &s.splitKey()[1].Version
		home := s.nodes[3].target
		if o, err := home.Stat(s.ctx, s.b, s.key, local); err != nil || o.Latest {
			t.Errorf("Stat: got %+v, %v, want a noncurrent version", o, err)
		}
		r, err := home.Open(s.ctx, s.b, s.key, local)
		if err != nil {
			t.Fatal(err)
		}
		if r.Object().Latest {
			t.Error("Open: got the latest version, want a noncurrent one")
		}
		if err := r.Close(); err != nil {
			t.Error(err)
		}
		o, err := home.Amend(s.ctx, &ais.AmendRequest{Bucket: s.b, Name: s.key, Version: local, Change: func(o *ais.Object) (ais.Attributes, error) {
			if o.Latest {
				t.Error("Change: got the latest version, want a noncurrent one")
			}
			return o.Attributes, nil
		}})
		if err != nil || o.Latest {
			t.Errorf("Amend: got %+v, %v, want a noncurrent version", o, err)
		}
	})
}

func TestBackfillingHomeListsADamagedVersionWithItsETag(t *testing.T) {
	runScript(t, 2, 2, func(s *script) {
		want := s.splitKey()[1].Attributes.ETag
		home := s.nodes[3].target
		s.rotOn(3, orderOf(home, s.slot(s.key))[0], splitType)
		request := &ais.ListRequest{Bucket: s.b, Prefix: s.key, Versions: true, Limit: 10}
		page, err := home.list(s.ctx, s.Newest().Version(), request)
		if err != nil || len(page.Entries) < 2 || page.Entries[1].ETag != want {
			t.Errorf("got %+v, %v, want the ETag %v in the second entry", page, err, want)
		}
	})
}
