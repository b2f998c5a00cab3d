package control

import (
	"strings"
	"testing"

	"github.com/ais/ais"
)

func TestNoCommandHidesASnapshot(t *testing.T) {
	named := func(v *View, name string) *ais.Bucket {
		b, _ := v.Bucket(name)
		return b
	}
	create := func(name string) Command { return BucketCreate{ais.Bucket{Name: name}} }
	rename := func(v *View, from, to string) Command { return BucketUpdate{Bucket: *named(v, from), Rename: to} }
	v, _ := withDevice(t)
	v = walk(t, v, []step{
		{c: BucketCreate{ais.Bucket{Name: "data", Versioning: ais.VersioningEnabled, Properties: map[string]string{ais.PropertyUndo: "1000"}}}},
		{c: create("other--monday")},
		{c: create("data--friday")},
	})
	id := named(v, "data").ID
	v, _ = snapshotted(t, v, id, "monday")
	removed := walk(t, v, []step{{c: BucketRemove{ID: id, Revision: named(v, "data").Revision}}, {c: create("data--monday")}})
	frozen := walk(t, v, []step{{c: BucketFreeze{ID: id, Snapshot: "sunday"}}})
	thaw := BucketThaw{ID: id, Freeze: frozen.Index(), Snapshot: "sunday"}
	frozen = walk(t, frozen, []step{{c: create("data--sunday")}})

	for _, c := range []struct {
		in *View
		step
	}{
		{v, step{create("data--monday"), ais.Exists, "belongs to snapshot data@monday"}},
		{v, step{rename(v, "other--monday", "data--monday"), ais.Exists, "belongs to snapshot"}},
		{v, step{rename(v, "data", "other"), ais.Exists, "would hide snapshot other@monday"}},
		{v, step{rename(v, "data", strings.Repeat("x", 60)), ais.Invalid, "snapshot name"}},
		{v, step{BucketFreeze{ID: id, Snapshot: "friday"}, ais.Exists, "would hide"}},
		{frozen, step{thaw, ais.Exists, "would hide"}},
		{removed, step{BucketRestore{ID: id, Revision: RemovedBuckets(removed)[0].Revision, Name: "data"}, ais.Exists, "would hide"}},
	} {
		walk(t, c.in, []step{c.step})

		// The previous release applies the command, so all nodes must until the upgrade is finalized.
		before := *c.in
		before.level = levelVisibleSnapshots - 1
		after := walk(t, &before, []step{{c: c.c}})
		b, _ := after.BucketByID(id)
		if !SnapshotHidden(after, b, b.Snapshots[0].Name) && c.says != "would hide" {
			t.Errorf("after %+v the snapshot is not reported as hidden", c.c)
		}
		if found, _ := after.Readable(b.Name + "@monday"); found == nil || found.ID != id {
			t.Errorf("after %+v the snapshot cannot be read at all", c.c)
		}
	}
	walk(t, v, []step{{c: rename(v, "data", "data--monday")}})
}
