package volume

import (
	"encoding/binary"
	"testing"

	"github.com/cockroachdb/pebble/v2"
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

func TestReleasedIndexIsMigratedInPlace(t *testing.T) {
	c := newScript(t)
	c.put("n", []byte("data"))
	c.must(downgradeIndex(c.s))
	c.must(c.stop(true))
	c.must(c.open(false))
	c.start()
	if c.rebuilt != 0 {
		t.Error("the index was rebuilt")
	}
	c.has("n", []byte("data"))
	c.must(audit(c.s))
}
