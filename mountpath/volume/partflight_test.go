package volume

import (
	"context"
	"testing"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/disk"
)

// passPart prepares part 1 of an upload of "k", and passes its latch on.
func (c *script) passPart(upload ais.WriteID, data []byte) (*Tx, *Pending) {
	c.t.Helper()
	g, err := c.stage(nameKey{plainBucket, "k"}, data, false)
	c.must(err)
	tx, err := c.s.BeginPart(c.ctx, plainBucket, "k")
	c.must(err)
	p, _, err := tx.PreparePart(upload, 1, g, ais.ETag{}, ais.Checksum{})
	c.must(err)
	tx.Pass()
	return tx, p
}

func TestOtherWritesWaitForPassedParts(t *testing.T) {
	c := newScript(t)
	u, err := c.s.CreateUpload(c.ctx, plainBucket, "k", ais.Attributes{})
	c.must(err)
	part, p := c.passPart(u.ID, []byte("x"))
	impatient, cancel := context.WithCancel(c.ctx)
	cancel()
	_, err = c.s.Begin(impatient, plainBucket, "k")
	if !ais.IsKind(err, ais.Canceled) {
		t.Fatalf("got %v, want a write that waits for the part", err)
	}
	c.must(p.put())
	part.End()
	tx, err := c.s.Begin(impatient, plainBucket, "k")
	c.must(err)
	tx.End()
}

func TestOlderWriteOfANameLosesInOneBatch(t *testing.T) {
	c := newScript(t)
	c.put("k", []byte("first"))
	write := func(value string) *op {
		tx, err := c.s.Begin(c.ctx, plainBucket, "k")
		c.must(err)
		defer tx.End()
		p, err := tx.Prepare(Entry{Payload: []byte(value)})
		c.must(err)
		c.must(p.Write())
		c.s.takePending(p.o)
		return p.o
	}
	older := write("older")
	newer := write("the newer")
	c.must(c.s.apply([]*op{newer, older}))
	got, err := c.s.Stat(plainBucket, "k", nil)
	c.must(err)
	if want := int64(len("the newer")); got.Size != want {
		t.Errorf("got a value of %d bytes, want the newer one of %d", got.Size, want)
	}
	c.must(c.s.CheckAccount())
}

func TestPartsOfOneNumberInOneBatch(t *testing.T) {
	c := newScript(t)
	u, err := c.s.CreateUpload(c.ctx, plainBucket, "k", ais.Attributes{})
	c.must(err)
	first, older := c.passPart(u.ID, []byte("x"))
	defer first.End()
	second, newer := c.passPart(u.ID, []byte("yy"))
	defer second.End()
	c.must(newer.Write())
	c.must(older.Write())
	crashed := c.after(disk.LoseAll)
	c.s.takePending(newer.o)
	c.s.takePending(older.o)
	c.must(c.s.apply([]*op{newer.o, older.o}))
	crashed.begin(false)
	for _, s := range []*Store{c.s, crashed.s} {
		parts, _, err := s.Parts(plainBucket, "k", u.ID, 0, 10)
		c.must(err)
		if len(parts) != 1 || parts[0].Size != 2 {
			t.Errorf("got %+v, want the newer part", parts)
		}
		c.must(s.CheckAccount())
	}
}
