package volume

import (
	"bytes"
	"testing"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/bufpool"
	"github.com/ais/ais/internal/disk"
	"github.com/ais/ais/mountpath/volume/format"
)

// A borrower holds more buffers than the store has permits. That delays no upload, and no buffer is used again.
func TestLentBuffersStayUnchanged(t *testing.T) {
	b := newSource(t)
	var lent, want [][]byte
	for i := range cap(b.s.buffers.permits) + 2 {
		g := b.s.StageLending(testBucket, "lent", func(_ ais.WriteID, record []byte, buffer *bufpool.Shared) error {
			buffer.Hold()
			t.Cleanup(buffer.Release)
			lent = append(lent, record[format.HeadFixed:])
			want = append(want, bytes.Clone(record[format.HeadFixed:]))
			return nil
		})
		_, err := g.ReadFrom(t.Context(), bytes.NewReader(bytes.Repeat([]byte{byte(i)}, 200<<10)))
		g.Abort()
		b.must(err)
	}
	for i := range lent {
		if !bytes.Equal(lent[i], want[i]) {
			t.Errorf("extent %d has changed while it was lent", i)
		}
	}
}

func TestGivenBufferIsHeldUntilItIsWritten(t *testing.T) {
	home := newSource(t)
	defer home.stage("given", bytes.Repeat([]byte{7}, ais.ExtentMax)).Abort()
	x := home.extents[0]
	for _, skew := range []int{0, 1} {
		b := largeBench(t, disk.NewMem(disk.Options{}))
		buf := disk.AlignedBuffer(stageBuffer + 1)[skew:]
		freed := false
		given := bufpool.Share(buf, func(b []byte) {
			freed = true
			clear(b)
		})
		b.must(b.s.AdoptExtentIn(t.Context(), x.write, buf[:copy(buf, x.record)], given))
		given.Release()
		if copied := skew != 0; freed != copied {
			t.Errorf("a buffer %d bytes off a page: freed %v, want %v", skew, freed, copied)
		}
		b.must(b.s.SyncWrite(t.Context(), x.write))
		got, err := b.s.ReadExtent(t.Context(), x.write, 0, false)
		b.must(err)
		if !freed || !bytes.Equal(got[format.HeadFixed:], x.record[format.HeadFixed:]) {
			t.Errorf("a buffer %d bytes off a page: freed %v, or other bytes were stored", skew, freed)
		}
	}
}

func TestEntryNeedsSyncedExtents(t *testing.T) {
	b := newSource(t)
	g := b.s.Stage(testBucket, "unsynced")
	defer g.Abort()
	_, err := g.Receive(t.Context(), bytes.NewReader(make([]byte, 200<<10)))
	b.must(err)
	tx, err := b.s.Begin(t.Context(), testBucket, "unsynced")
	b.must(err)
	defer tx.End()
	if _, err := tx.Prepare(Entry{Staged: g}); !ais.IsKind(err, ais.Internal) {
		t.Errorf("an entry before Sync: got %v, want an error of kind Internal", err)
	}
}
