package control

import (
	"testing"
	"time"

	"github.com/ais/ais"
)

func withVersions(t *testing.T) (*View, ais.Bucket) {
	t.Helper()
	v, _ := withDevice(t)
	v = walk(t, v, []step{{c: BucketCreate{ais.Bucket{Name: "a--b", Versioning: ais.VersioningEnabled}}}})
	b, _ := v.Bucket("a--b")
	return v, *b
}

func snapshotted(t *testing.T, v *View, id ais.BucketID, name string) (*View, ais.Cut) {
	t.Helper()
	v = reread(t, walk(t, v, []step{{c: BucketFreeze{ID: id, Snapshot: name}}}))
	v = reread(t, walk(t, v, []step{{c: BucketThaw{ID: id, Freeze: v.Index(), Snapshot: name}}}))
	b, _ := v.BucketByID(id)
	return v, b.Cut
}

func TestCutsOnlyGrow(t *testing.T) {
	v, b := withVersions(t)
	var last, cut ais.Cut
	for i := range 4 {
		v, cut = snapshotted(t, v, b.ID, "s")
		if !last.Stamp().Less(cut.Stamp()) || cut.Map != v.Map().Version() {
			t.Errorf("got %+v after %+v, under map %d", cut, last, v.Map().Version())
		}
		last = cut
		v = walk(t, v, []step{{c: BucketUnsnapshot{b.ID, "s"}}, {BucketUnsnapshot{b.ID, "s"}, ais.NotFound, "no snapshot"}})
		if i == 1 {
			v = walk(t, v, []step{{c: MapTouch{}}})
		}
	}
}

// Writes have gone on between the two freezes, so the drain of the first proves nothing.
func TestInterruptedFreezeGivesNoSnapshot(t *testing.T) {
	v, b := withVersions(t)
	freeze := BucketFreeze{ID: b.ID, Snapshot: "s"}
	v = walk(t, v, []step{{c: freeze}})
	late := step{BucketThaw{ID: b.ID, Freeze: v.Index(), Snapshot: "s"}, ais.Unavailable, "interrupted"}
	walk(t, v, []step{{freeze, ais.Unavailable, "another snapshot"}, {c: BucketThaw{ID: b.ID, Freeze: v.Index()}}, late, {c: freeze}, late})
}

func TestSnapshotNames(t *testing.T) {
	v, b := withVersions(t)
	v, cut := snapshotted(t, v, b.ID, "s-1")
	for _, name := range []string{"-s", "s-", "s--1", "S", "s_1", "s@1", "s/1"} {
		walk(t, v, []step{{BucketFreeze{ID: b.ID, Snapshot: name}, ais.Invalid, "snapshot name"}})
	}
	walk(t, v, []step{{BucketFreeze{ID: b.ID, Snapshot: "s-1"}, ais.Exists, "already has"}})
	reads := func(name string) bool {
		found, ok := v.Readable(name)
		return ok && found.ID == b.ID && found.At.Cut == cut
	}
	if !reads("a--b--s-1") || reads("a--b--s") || reads("a--b@") {
		t.Error("the snapshot is not found by exactly its name")
	}
	v.level = levelVisibleSnapshots - 1
	v = walk(t, v, []step{{c: BucketCreate{ais.Bucket{Name: "a--b--s-1"}}}})
	if reads("a--b--s-1") || !reads("a--b@s-1") {
		t.Error("a real bucket must hide only the S3 name")
	}
}

func TestRetainingBucketKeepsItsPast(t *testing.T) {
	plain, b := withVersions(t)
	frozen, _ := snapshotted(t, plain, b.ID, "s")
	for says, change := range map[string]func(*ais.Bucket){
		"versioning":  func(b *ais.Bucket) { b.Versioning = ais.VersioningSuspended },
		"replicating": func(b *ais.Bucket) { b.Properties[ais.PropertyPaired] = "0" },
		"import":      func(b *ais.Bucket) { b.Properties[ais.PropertyImport] = "r/b" },
		"backend":     func(b *ais.Bucket) { b.Properties[ais.PropertyBackend] = "r/b" },
	} {
		next := b.WithUndo(time.Hour, time.Unix(1, 0))
		change(&next)
		walk(t, plain, []step{{BucketUpdate{Bucket: next}, ais.Invalid, says}})
		next = next.WithUndo(0, time.Unix(1, 0))
		walk(t, frozen, []step{{BucketUpdate{Bucket: next}, ais.Invalid, says}})
		walk(t, plain, []step{{c: BucketUpdate{Bucket: next}}, {BucketFreeze{ID: b.ID, Snapshot: "s"}, ais.Invalid, says}})
	}
}
