package volume

import (
	"encoding/binary"
	"fmt"
	"slices"
	"testing"

	"github.com/cockroachdb/pebble/v2"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/disk"
)

// downgradeIndex turns the index into one of the released version, as an interrupted migration may leave it: with a derived
// row that is out of date.
func downgradeIndex(s *Store) error {
	return s.commitFunc(func(b *batch) error {
		if err := b.b.DeleteRange([]byte{spaceDerived}, []byte{0xff}, nil); err != nil {
			return err
		}
		if err := b.b.Set(usageKey(nil, bucketSlot{plainBucket, 60000}), []byte{1, 1, 0, 1, 0}, nil); err != nil {
			return err
		}
		return b.b.Set(metaKey(), binary.LittleEndian.AppendUint32(nil, migratedVersion), pebble.NoSync)
	})
}

func fullSlotSet() *ais.SlotSet {
	all := &ais.SlotSet{}
	for i := range all {
		all[i] = ^uint64(0)
	}
	return all
}

func (c *script) wantUsage(when string, bucket ais.BucketID, want ais.Usage) {
	c.t.Helper()
	for _, read := range []func(ais.BucketID, *ais.SlotSet) (ais.Usage, error){c.s.Usage, c.s.RunningUsage} {
		if got, err := read(bucket, fullSlotSet()); err != nil || got != want {
			c.t.Errorf("%s: got %+v, %v, want %+v", when, got, err, want)
		}
	}
}

func TestUsageFollowsWrites(t *testing.T) {
	c := newScript(t)
	c.put("a", make([]byte, 10))
	c.wantUsage("one object", plainBucket, ais.Usage{Objects: 1, Versions: 1, Bytes: 10})
	c.put("a", make([]byte, 7))
	c.put("large", make([]byte, ais.InlineMax+1))
	c.wantUsage("overwritten", plainBucket, ais.Usage{Objects: 2, Versions: 2, Bytes: 8 + ais.InlineMax})
	c.delete("large")
	for range 2 {
		_, err := putObject(c.s, versionedBucket, "v", make([]byte, 100), true)
		c.must(err)
	}
	c.wantUsage("two versions", versionedBucket, ais.Usage{Objects: 1, Versions: 2, Bytes: 200})
	c.must(c.within(nameKey{versionedBucket, "v"}, func(t *Tx) error {
		_, err := t.Put(Entry{Marker: true, Versioned: true})
		return err
	}))
	for _, when := range []string{"deleted", "rebuilt"} {
		c.wantUsage(when, plainBucket, ais.Usage{Objects: 1, Versions: 1, Bytes: 7})
		c.wantUsage(when, versionedBucket, ais.Usage{Versions: 2, DeleteMarkers: 1, Bytes: 200})
		c.again(false, true)
	}
	var others ais.SlotSet
	others.Add(c.s.opt.Slot(plainBucket, "a") + 1)
	if got, err := c.s.RunningUsage(plainBucket, &others); err != nil || got != (ais.Usage{}) {
		t.Errorf("another slot: got %+v, %v, want nothing", got, err)
	}
}

func TestRunningUsageReadsNoRows(t *testing.T) {
	c := newScript(t)
	c.put("a", []byte("x"))
	c.wantUsage("first", plainBucket, ais.Usage{Objects: 1, Versions: 1, Bytes: 1})
	c.put("b", []byte("x"))
	if got, ok := c.s.usage.known(plainBucket, fullSlotSet()); !ok || got.Objects != 2 {
		t.Errorf("the sum in memory: got %+v, %v, want 2 objects", got, ok)
	}
	c.delete("a")
	c.delete("b")
	if _, ok := c.s.usage.known(plainBucket, fullSlotSet()); ok {
		t.Error("an empty bucket still has a sum in memory")
	}
}

func TestReleasedIndexIsMigratedInPlace(t *testing.T) {
	const objects = backlogStep + 20
	c := newScript(t)
	var want []string
	for i := range objects {
		name := fmt.Sprintf("n%03d", i)
		if c.putTagged(plainBucket, name, "mod", fmt.Sprint(i%3)); i%3 == 0 {
			want = append(want, name)
		}
	}
	c.must(downgradeIndex(c.s))
	c.must(c.stop(true))
	c.must(c.open(false))
	c.wantUsage("migrated", plainBucket, ais.Usage{Objects: objects, Versions: objects, Bytes: objects})
	search := func(bucket ais.BucketID) error {
		_, err := c.s.List(&ais.ListRequest{Bucket: &ais.Bucket{ID: bucket}, Limit: 1, Tags: filterOf("mod", "0")}, nil)
		return err
	}
	if err := search(plainBucket); !ais.IsKind(err, ais.Unavailable) {
		t.Errorf("a search before the tags are indexed: got %v, want kind Unavailable", err)
	}
	c.must(search(versionedBucket)) // it had no objects

	crashed := c.after(disk.LoseAll) // before the background pass
	c.start()
	crashed.begin(false)
	for _, c := range []*script{c, crashed} {
		c.putTagged(plainBucket, "n000", "mod", "retagged")
		c.delete("n003")
		c.s.runTagBacklog(t.Context()) // beside the store's own pass
		if got := c.search(plainBucket, "", 50, "mod", "0"); !slices.Equal(got, want[2:]) {
			t.Errorf("after the pass: got %v, want %v", got, want[2:])
		}
		if c.rebuilt != 0 {
			t.Error("the index was rebuilt")
		}
		c.must(c.s.CheckAccount())
		c.must(auditTags(c.s))
	}
}
