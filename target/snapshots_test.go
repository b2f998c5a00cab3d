package target

import (
	"context"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/target/replica"
)

func withSnapshot(b ais.Bucket, m *cmap.Map) *ais.Bucket {
	b.Versioning = ais.VersioningEnabled
	b.Cut = ais.Cut{Generation: m.Generation(), Map: m.Version(), Number: b.Cut.Number + 1}
	b.Snapshots = append(slices.Clone(b.Snapshots), ais.Snapshot{Name: fmt.Sprint(b.Cut.Number), Cut: b.Cut})
	return &b
}

// walk lists in pages of two entries.
func (r *rig) walk(q ais.ListRequest) (all []ais.ListEntry) {
	r.t.Helper()
	for q.Limit = 2; ; {
		page, err := r.List(context.Background(), &q)
		if err != nil {
			r.t.Fatal(err)
		}
		all = append(all, page.Entries...)
		if !page.Truncated {
			return all
		}
		q.After = page.Next
		if q.Versions {
			q.AfterVersion = &page.NextVersion
		}
	}
}

// shown returns what listings and reads show at a cut, which may be zero.
func (r *rig) shown(b *ais.Bucket, cut ais.Cut, keys []string) string {
	text := fmt.Sprint(r.walk(ais.ListRequest{Bucket: b, At: cut}), r.walk(ais.ListRequest{Bucket: b, At: cut, Delimiter: "/"}),
		r.walk(ais.ListRequest{Bucket: b, At: cut, Prefix: "b/"}))
	var v *ais.VersionID
	if !cut.IsZero() {
		v = cut.Version()
	}
	for _, key := range keys {
		data, err := r.read(b, key, v)
		text += fmt.Sprintf("\n%q: %s %t", key, data, ais.IsKind(err, ais.NotFound))
	}
	return text
}

// Clients write, delete, and try to delete any version. Each snapshot keeps showing what the bucket showed.
func TestSnapshotsStayAsTheBucketWas(t *testing.T) {
	r, random := runningRig(t), rand.New(rand.NewPCG(1, 2))
	keys := []string{"a", "a\x00", "b/", "b/1", "b/2", "c/1", "d", "e/1/1", "f"}
	b := &ais.Bucket{ID: 1}
	r.put(b, "a", []byte("from before versioning"))
	b.Versioning = ais.VersioningEnabled
	want := map[ais.Cut]string{}
	for i := range 300 {
		key := keys[random.IntN(len(keys))]
		switch n := random.IntN(10); {
		case i == 150:
			r.end()
			r.start()
		case i%20 == 0:
			b = withSnapshot(*b, r.Map())
			want[b.Cut] = r.shown(b, ais.Cut{}, keys)
		case n < 5:
			r.put(b, key, fmt.Append(nil, i))
			r.want(b, key, fmt.Append(nil, i))
		case n < 8:
			r.delete(b, key, nil)
		default:
			r.purge(b, key)
		}
	}
	for len(b.Snapshots) > 0 {
		r.purge(b, "")
		needed := ""
		for _, s := range b.Snapshots {
			needed += want[s.Cut]
			if got := r.shown(b, s.Cut, keys); got != want[s.Cut] {
				t.Fatalf("snapshot %s shows\n%s\nwant\n%s", s.Name, got, want[s.Cut])
			}
		}
		for _, e := range r.walk(ais.ListRequest{Bucket: b, Versions: true}) {
			if !e.DeleteMarker && !strings.Contains(needed, e.Version.String()) {
				t.Fatalf("no snapshot has %+v, but it cannot be deleted", e)
			}
		}
		i := random.IntN(len(b.Snapshots))
		gone := b.Snapshots[i].Cut
		b.Snapshots = slices.Delete(b.Snapshots, i, i+1)
		_, err := r.read(b, "a", gone.Version())
		wantError(t, "a read of a removed snapshot", err, ais.NotFound, ais.NounBucket)
	}
}

// purge deletes all versions under a prefix that can be deleted, and returns the number of the others.
func (r *rig) purge(b *ais.Bucket, prefix string) (kept int) {
	r.t.Helper()
	for _, e := range slices.Backward(r.walk(ais.ListRequest{Bucket: b, Prefix: prefix, Versions: true})) {
		if _, err := r.Delete(context.Background(), &ais.DeleteRequest{Bucket: b, Name: e.Name, Version: &e.Version}); err != nil {
			wantError(r.t, "a delete", err, ais.Denied, ais.NounRetained)
			kept++
		}
	}
	return kept
}

func TestUndoCountsFromTheReplacement(t *testing.T) {
	r, now := runningRig(t), time.Now()
	daysAgo := func(n int) time.Time { return now.AddDate(0, 0, -n) }
	plain := ais.Bucket{ID: 1, Versioning: ais.VersioningEnabled}
	for _, age := range []int{30, 20, 10} {
		q := putRequest(&plain, "key", nil)
		q.ModifiedUnix = daysAgo(age).UnixMilli()
		if _, err := r.Put(t.Context(), q); err != nil {
			t.Fatal(err)
		}
	}
	if _, err := r.Delete(t.Context(), &ais.DeleteRequest{Bucket: &plain, Name: "key", ModifiedUnix: daysAgo(5).UnixMilli()}); err != nil {
		t.Fatal(err)
	}
	for _, c := range []struct{ days, since, kept int }{{1, 0, 4}, {21, 40, 4}, {19, 40, 3}, {6, 40, 2}, {4, 40, 0}} {
		b := plain.WithUndo(time.Duration(c.days)*24*time.Hour, daysAgo(c.since))
		if got := r.purge(&b, ""); got != c.kept {
			t.Errorf("%+v: %d versions are kept", c, got)
		}
	}
}

func TestErasingPassesUndoButNoSnapshot(t *testing.T) {
	r := runningRig(t)
	b := (&ais.Bucket{ID: 1}).WithUndo(time.Hour, time.Now())
	erase := ais.DeleteRequest{Bucket: withSnapshot(b, r.Map()), Name: "key", Version: &r.put(&b, "key", nil).Version, Bypass: true}
	_, err := r.Delete(t.Context(), &erase)
	wantError(t, "in a snapshot", err, ais.Denied, ais.NounRetained)
	erase.Bucket = &b
	if _, err := r.Delete(t.Context(), &erase); err != nil {
		t.Fatal(err)
	}
	r.wantNone(&b, "key", ais.NounObject)
}

func TestListingOfNoncurrentVersionsSkipsOtherKeys(t *testing.T) {
	r, b := runningRig(t), &ais.Bucket{ID: 1, Versioning: ais.VersioningEnabled}
	for _, key := range "abbbcdeffg" {
		r.put(b, string(key), nil)
	}
	r.delete(b, "d", nil)
	got := map[string]int{}
	for _, e := range r.walk(ais.ListRequest{Bucket: b, Versions: true, Noncurrent: true}) {
		got[e.Name]++
	}
	if want := map[string]int{"b": 3, "d": 2, "f": 2}; !maps.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}

func TestNoWriteUnderAnOlderMapThanTheSnapshot(t *testing.T) {
	r := runningRig(t)
	b := withSnapshot(ais.Bucket{ID: 1}, r.Map())
	b.Cut.Map++
	_, err := r.Put(t.Context(), putRequest(b, "key", nil))
	wantError(t, "the write", err, ais.StaleMap, "")
}

// The new home has nothing of the key.
func TestSnapshotOnANeighbor(t *testing.T) {
	runScript(t, 2, 2, func(s *script) {
		s.b = withSnapshot(*s.b, s.Newest())
		s.wantAcknowledged(s.startPut(2, "new"))
		s.wantAcknowledged(s.startWrite(2, s.sibling, "later", ais.Condition{}))
		s.sleep(2 * stableEvery)
		s.fill(false)
		s.addNode()
		home := s.nodes[3].target
		page, err := home.List(s.ctx, 3, &replica.ListHomed{Map: home.Map().Version(), Request: ais.ListRequest{Bucket: s.b, At: s.b.Cut, Limit: 9}})
		if err != nil || len(page.Entries) != 1 || !page.Entries[0].Version.IsNull() {
			s.t.Errorf("got %+v, %v, want only the old version", page, err)
		}
		if o, err := home.Stat(s.ctx, s.b, s.key, s.b.Cut.Version()); err != nil || !o.Version.IsNull() {
			s.t.Errorf("got %+v, %v, want the old version", o, err)
		}
		_, err = home.Stat(s.ctx, s.b, s.sibling, s.b.Cut.Version())
		wantError(s.t, "a later key", err, ais.NotFound, ais.NounObject)
		_, err = home.Delete(s.ctx, &ais.DeleteRequest{Bucket: s.b, Name: s.key, Version: &ais.NullVersion})
		wantError(s.t, "a delete", err, ais.Denied, ais.NounRetained)
	})
}

func TestDrainWaitsForAWriteThatItsClientHasLeft(t *testing.T) {
	runScript(t, 2, 2, func(s *script) {
		lost := s.links.drop(writeMessages, 2, 1)
		<-s.startPut(2, "new").done
		drain := func(b *ais.Bucket) *clientCall {
			return s.start(func() (string, error) { return "", s.nodes[2].target.Drain(s.ctx, b) })
		}
		own := drain(s.b)
		if own.succeeded() || !drain(s.bucket[1]).succeeded() {
			s.t.Error("exactly the bucket of the write must wait")
		}
		lost.lift()
		s.wantAcknowledged(own)
		s.wantValue("new", 2)
	}, 2)
}

// The request has found its bucket before the freeze.
func TestFrozenWriteFollowsTheSnapshot(t *testing.T) {
	var now atomic.Pointer[ais.Bucket]
	before := ais.Bucket{ID: 1, Versioning: ais.VersioningEnabled}
	frozen := before
	frozen.Freeze = &ais.Freeze{Index: 1}
	now.Store(&frozen)
	r := newRig(t, 0)
	r.bucket = func(ais.BucketID) (*ais.Bucket, bool) { return now.Load(), true }
	r.awaitThaw = func(ctx context.Context, b *ais.Bucket) error {
		defer now.Store(withSnapshot(before, r.Map()))
		return r.Drain(ctx, b)
	}
	r.start()
	defer r.end()
	if o := r.put(&before, "key", nil); withSnapshot(before, r.Map()).Cut.Follows(o.Version) {
		t.Errorf("version %v is in the snapshot", o.Created)
	}
}

// The version in the snapshot moves between two rows of the index whenever a newer one comes or goes.
func TestSnapshotIsReadWhileNewerVersionsComeAndGo(t *testing.T) {
	r := runningRig(t)
	b := &ais.Bucket{ID: 1, Versioning: ais.VersioningEnabled}
	r.put(b, "key", []byte("older"))
	r.put(b, "key", []byte("wanted"))
	b = withSnapshot(*b, r.Map())
	var done atomic.Bool
	wrong := make(chan error)
	go func() {
		defer close(wrong)
		for !done.Load() {
			if data, err := r.read(b, "key", b.Cut.Version()); string(data) != "wanted" {
				wrong <- fmt.Errorf("got %q, %w", data, err)
				return
			}
		}
	}()
	for range 300 {
		newer, err := r.Put(t.Context(), putRequest(b, "key", []byte("newer")))
		if err == nil {
			_, err = r.Delete(t.Context(), &ais.DeleteRequest{Bucket: b, Name: "key", Version: &newer.Version})
		}
		if err != nil {
			t.Error(err)
		}
	}
	done.Store(true)
	if err := <-wrong; err != nil {
		t.Error(err)
	}
}
