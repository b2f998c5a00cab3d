package volume

import (
	"testing"

	"github.com/ais/ais"
)

// damageUpload damages the record that says whether an upload is open or closed.
func (c *script) damageUpload(id ais.WriteID) {
	c.t.Helper()
	u, _, err := c.s.uploadAt(c.s.db, id)
	c.must(err)
	c.must(c.mem.Corrupt(c.s.file(u.Place.Volume).path, u.Place.Off+20, 1))
}

// Taken for a broken index, the damage would stop the store, and the rebuild would forget all that is damaged.
func TestDamagedUploadIsListedAndCanBeAborted(t *testing.T) {
	c := newScript(t)
	id := c.uploadOf("damaged")
	c.uploadOf("intact")
	c.damageUpload(id)
	c.wantUploads(2, "with a damaged record")
	entries, _, _, err := c.s.ListRaw(RawListRequest{Bucket: plainBucket, Uploads: true, Limit: 10})
	if err != nil || len(entries) != 2 {
		t.Fatalf("the raw list has %d uploads and the error %v, want 2", len(entries), err)
	}
	c.must(c.within(nameKey{plainBucket, "damaged"}, func(tx *Tx) error { return tx.Abort(c.ctx, id) }))
	c.wantUploads(1, "after the abort")
}

func TestCompletionOfADamagedUploadDoesNotStopTheStore(t *testing.T) {
	for _, repeated := range []bool{false, true} {
		c := newScript(t)
		id := c.uploadOf("k")
		if repeated {
			c.completeUpload("k", id)
		}
		c.damageUpload(id)
		err := c.within(nameKey{plainBucket, "k"}, func(tx *Tx) error {
			_, err := tx.BeginCompletion(c.ctx, id)
			return err
		})
		if !ais.IsKind(err, ais.Corrupt) || c.s.Err() != nil {
			t.Errorf("repeated %t: got %v, and the store has %v; want damage in a store that serves", repeated, err, c.s.Err())
		}
	}
}
