package volume

import (
	"errors"
	"fmt"
	"testing"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/disk"
	"github.com/ais/ais/mountpath/volume/format"
)

// auditNotices scans all volumes for dead location lists. A note must keep the notice of each one's shard, and one that a
// rebuild would apply must have that notice, unless its release is still under way.
func auditNotices(s *Store) error {
	for _, f := range s.fileList() {
		if f.missing.Load() || f.unreadable.Load() {
			continue
		}
		to := coveredTo(&f.row)
		if f.row.Limit > 0 {
			to = min(to, f.row.Limit)
		}
		_, err := f.scan(headerEnd, to, true, func(x *found) error {
			if x.rec.Type != format.TypeSystem || !f.row.covers(x.at) {
				return nil
			}
			y, err := format.DecodeSystem(x.payload)
			if err != nil || y.Kind != format.SystemPlaces {
				return err
			}
			return auditList(s, &y, x.rec.LSN, place{Volume: f.id, Off: x.at.From})
		})
		if err != nil {
			return fmt.Errorf("volume %s: %w", f.id, err)
		}
	}
	return nil
}

func auditList(s *Store, y *format.System, lsn ais.LSN, at place) error {
	b := batch{s: s, r: s.db}
	list, listed, listErr := b.systemRowAt(systemKey(nil, y, lsn))
	notice, noticed, noticeErr := b.systemRowAt(noticeKey(y.Volume))
	noted, notedErr := s.isKey(s.db, deadListKey(y.Volume, at.Volume))
	uncounted, uncountedErr := s.isKey(s.db, deadListKey(y.Volume, uncountedVolumes))
	switch err := errors.Join(listErr, noticeErr, notedErr, uncountedErr); {
	case err != nil || listed && list.Place.Volume == at.Volume && list.Place.Off == at.Off:
		return err
	case !noted && !uncounted:
		return fmt.Errorf("no note tells of the dead list of shard %s at %d", y.Volume, at.Off)
	case listed || noticed && lsn < notice.LSN || s.shards.isLeaving(y.Volume):
		return nil
	}
	return fmt.Errorf("a rebuild would apply the dead list of shard %s at %d", y.Volume, at.Off)
}

func (c *script) notices() (n int) {
	c.t.Helper()
	c.must(c.s.forNotices(func(ais.VolumeID) error {
		n++
		return nil
	}))
	return n
}

// empty vacuums volumes without the audit, which reads the shards.
func (c *script) empty(files ...*file) {
	c.t.Helper()
	for _, f := range files {
		c.must(c.s.vacuum(c.ctx, f))
	}
	c.must(auditNotices(c.s))
}

func TestStateIsFlatWhenAllDataIsReplaced(t *testing.T) {
	const objects = 2*notesAtOnce + 5
	c := newScript(t)
	c.oneSlot = new(ais.Slot)
	c.put("stays", noise(1, 100))
	c.sealVolume()
	var rows [10]int
	for round := range rows {
		c.refer(1+round*objects, objects)
		c.releaseEmpty()
		c.restart(round%3 == 2)
		c.empty(c.s.fileList()[1:]...)
		c.must(c.s.forRange([]byte{spaceSystem, byte(format.SystemVolumeGone), 0x80}, []byte{spaceCountedEnd}, func(_, _ []byte) error {
			rows[round]++
			return nil
		}))
		if n := c.notices(); n > 0 || rows[round] != rows[0] {
			t.Fatalf("round %d: %d notices are left, and the rows about shards went %v", round, n, rows)
		}
	}
}

// released returns a store that has released a shard, and the sealed volume with its list.
func released(t *testing.T, between func(c *script, list *file)) (*script, *file) {
	c := newScript(t)
	c.refer(1, 1)
	list := c.sealVolume()
	between(c, list)
	c.must(c.s.commitFunc(func(b *batch) error { // as when its tombstone has been purged
		x, _, err := c.s.rowAt(b.r, currentKey(nil, plainBucket, "0"))
		return errors.Join(err, b.dropRow(c.s.opt.Slot(plainBucket, "0"), &logged{kind: logEntry, bucket: plainBucket, name: "0", at: asCurrent, row: x}))
	}))
	c.releaseEmpty()
	return c, list
}

func (c *script) wantNotices(want int, when string) {
	c.t.Helper()
	if got := c.notices(); got != want {
		c.t.Fatalf("%s: got %d notices, want %d", when, got, want)
	}
}

func TestANoticeStaysAsLongAsItsList(t *testing.T) {
	c, list := released(t, func(*script, *file) {})
	c.empty(c.sealVolume())
	c.wantNotices(1, "after the volume of the notice was vacuumed")
	c.restart(true)
	c.gone("0", "after a rebuild")
	c.wantNotices(1, "after a rebuild")
	c.empty(c.s.file(list.id))
	c.wantNotices(0, "without the list")
	c.restart(true)
	c.gone("0", "after a rebuild without the list")
	c.wantNotices(0, "after a rebuild without the list")
}

func TestANoticeWaitsForAPartlyVacuumedVolume(t *testing.T) {
	var moved *file
	c, list := released(t, func(c *script, list *file) {
		c.must((&vacuumRun{s: c.s, f: list}).walk(c.ctx))
		moved = c.s.cold.small
		c.sealAll()
	})
	c.empty(moved)
	c.wantNotices(1, "beside the first copy of the list")
	c.empty(list)
	c.wantNotices(0, "without any copy")
}

func TestANoticeWaitsForAVolumeThatARebuildCouldNotRead(t *testing.T) {
	c, list := released(t, func(*script, *file) {})
	c.must(c.stop(true))
	intact, err := c.mem.ReadFile(list.path)
	c.must(err)
	c.must(wreckHeader(c.mem, list.path))
	if c.open(true) == nil {
		t.Fatal("the rebuild has read the damaged header")
	}
	c.start()
	c.wantNotices(1, "beside the unreadable volume")
	c.empty(c.s.fileList()[1:]...)

	c.must(c.stop(true))
	file, err := c.mem.OpenFile(list.path, disk.ReadWrite)
	c.must(err)
	_, err = file.WriteAt(intact, 0)
	c.must(errors.Join(err, file.Close(), c.open(true)))
	c.start()
	c.gone("0", "its list can be read again")
}

func TestNoticesOfAnEarlierReleaseWaitForAllItsVolumes(t *testing.T) {
	c := newScript(t)
	c.put("stays", noise(1, 100))
	oldest := c.sealVolume().id
	c.asEarlierRelease(1<<20, func() {
		c.refer(1, 2)
		c.refer(3, 1)
		c.releaseEmpty()
	})
	c.delete("1")
	c.releaseEmpty()
	c.restart(false)
	c.empty(c.s.fileList()[1:]...)
	c.wantNotices(2, "beside a volume of that release")
	c.empty(c.s.file(oldest))
	c.wantNotices(0, "without its volumes")
}
