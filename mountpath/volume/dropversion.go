package volume

import (
	"context"
	"slices"

	"github.com/ais/ais"
	"github.com/ais/ais/mountpath/volume/format"
)

// DropVersion is DropName for the records of one version id; the other versions and the uploads stay. Releases up to 0.5.0
// cannot open the store afterwards.
func (s *Store) DropVersion(ctx context.Context, it Item, records [][]byte) error {
	tx, err := s.Begin(ctx, it.Bucket, it.Name)
	if err != nil {
		return err
	}
	defer tx.End()
	return tx.DropVersion(it, records)
}

// DropVersion is Store.DropVersion for who has the latch of the name.
func (t *Tx) DropVersion(it Item, records [][]byte) error {
	return t.drop(format.System{UpTo: it.Modified, OfVersion: true, VersionID: it.Version}, records)
}

// dropVersion takes the row of a version out of the index, if it lies below a floor.
func (b *batch) dropVersion(bucket ais.BucketID, name string, v ais.VersionID) error {
	rows, err := b.s.rowsOfVersion(b.r, bucket, name, v)
	slot := b.s.opt.Slot(bucket, name)
	if len(rows) == 0 || !b.s.deadRow(slot, bucket, []byte(name), &rows[0].row) {
		return err
	}
	if err := b.dropRow(slot, &rows[0]); err != nil {
		return err
	}
	return b.liftCurrent(bucket, name)
}

// deadRow reports whether the record of a row lies below any floor.
func (s *Store) deadRow(slot ais.Slot, bucket ais.BucketID, name []byte, x *row) bool {
	return s.facts.Dead(slot, bucket, name, x.LSN, x.Modified) || slices.Contains(s.facts.DeadVersions(bucket, name, x.LSN, x.Modified), x.version())
}

// ofDeadVersion reports whether a record lies below a floor of its version.
func (s *Store) ofDeadVersion(r *format.Record) bool {
	versions := s.facts.DeadVersions(r.Bucket, r.Key, r.LSN, r.Modified)
	closesUpload := r.Type == format.TypeTombstone && r.Flags&(format.FlagUploadCompleted|format.FlagUploadAborted) != 0
	if len(versions) == 0 || r.Type == format.TypeUpload || r.Type == format.TypePart || closesUpload {
		return false
	}
	m, err := format.DecodeMeta(r.Meta)
	return err == nil && slices.Contains(versions, r.VersionID(&m))
}
