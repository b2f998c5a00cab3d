package volume

import (
	"bytes"
	"context"
	"errors"
	"strings"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/disk/disktime"
	"github.com/ais/ais/mountpath/volume/format"
	"github.com/ais/ais/mountpath/volume/internal/vacancy"
)

func noUpload(id ais.WriteID) error {
	return ais.NounErrorf(ais.NotFound, ais.NounUpload, "no open upload %s", id)
}

// openUpload gives the row of an open upload of that name.
func (s *Store) openUpload(bucket ais.BucketID, name string, id ais.WriteID) (uploadRow, error) {
	if err := s.broken(); err != nil {
		return uploadRow{}, err
	}
	if s.drops.left.Load() > 0 {
		if err := s.clear(s.opt.Slot(bucket, name)); err != nil {
			return uploadRow{}, err
		}
	}
	u, ok, err := s.uploadAt(s.db, id)
	if err != nil {
		return u, s.readError(err)
	}
	if !ok || u.State != uploadOpen || u.Bucket != bucket || u.Name != name {
		return u, noUpload(id)
	}
	return u, nil
}

// Upload gives an open upload with its attributes.
func (s *Store) Upload(bucket ais.BucketID, name string, id ais.WriteID) (*ais.Upload, error) {
	if err := s.enter(); err != nil {
		return nil, err
	}
	defer s.leave()
	var u uploadRow
	var rec format.Record
	for tries := 0; ; tries++ {
		var err error
		if u, err = s.openUpload(bucket, name, id); err != nil {
			return nil, err
		}
		if rec, err = s.recordAt(u.Place); err == nil {
			break
		}
		if !errors.Is(err, errMoved) || tries > movesMax {
			return nil, err
		}
	}
	m, err := format.DecodeMeta(rec.Meta)
	if err != nil {
		return nil, ais.Errorf(ais.Corrupt, "upload %s: %w", id, err)
	}
	return &ais.Upload{ID: id, Bucket: bucket, Name: name, InitiatedUnix: u.Unix, Attributes: m.Attributes}, nil
}

// listedUpload is Upload for a listing. An upload whose record is damaged has no attributes there, and can be aborted.
func (s *Store) listedUpload(bucket ais.BucketID, name string, id ais.WriteID) (*ais.Upload, error) {
	upload, err := s.Upload(bucket, name, id)
	if !ais.IsKind(err, ais.Corrupt) {
		return upload, err
	}
	u, err := s.openUpload(bucket, name, id)
	if err != nil {
		return nil, err
	}
	return &ais.Upload{ID: id, Bucket: bucket, Name: name, InitiatedUnix: u.Unix}, nil
}

// recordAt reads and verifies the head of the record at a place; key and metadata are the caller's.
func (s *Store) recordAt(p place) (format.Record, error) {
	f := s.file(p.Volume)
	if f == nil || !f.acquireAt(p.Off) {
		return format.Record{}, s.moved(p)
	}
	defer f.release()
	buf := make([]byte, p.HeadLen)
	if err := s.readPlace(f, disktime.Client, buf, p); err != nil {
		return format.Record{}, err
	}
	rec, _, err := format.DecodeHead(buf, f.placeID, p.Off)
	if err != nil {
		err = ais.Errorf(ais.Corrupt, "volume %s: record at %d: %w", f.id, p.Off, err)
		s.event(Event{Kind: EventCorruptRead, Volume: f.id, Offset: p.Off, Err: err})
	}
	return rec, err
}

// Parts gives up to limit parts of an open upload with numbers above after, and whether there are more.
func (s *Store) Parts(bucket ais.BucketID, name string, id ais.WriteID, after, limit int) (parts []ais.PartInfo, more bool, err error) {
	if err := s.enter(); err != nil {
		return nil, false, err
	}
	defer s.leave()
	if _, err := s.openUpload(bucket, name, id); err != nil {
		return nil, false, err
	}
	err = s.forParts(s.db, id, uint32(after)+1, func(n uint32, p *partRow) bool {
		if len(parts) == limit {
			more = true
			return false
		}
		parts = append(parts, ais.PartInfo{Number: int(n), Size: p.Size, ETag: p.ETag, Checksum: p.Checksum, ModifiedUnix: p.Unix})
		return true
	})
	return parts, more, s.readError(err)
}

// Completion is an upload held for its completion: no part enters it, and nobody else completes it.
type Completion struct {
	s      *Store
	key    latchKey
	Upload *ais.Upload // nil if Done is set
	// Done is the object that the upload was completed to before, or nil.
	Done *ais.Object
	rows map[int]partRow
}

// BeginCompletion holds an upload. The caller holds the latch of the name already (a Tx).
func (t *Tx) BeginCompletion(ctx context.Context, id ais.WriteID) (*Completion, error) {
	s := t.s
	c := &Completion{s: s, key: latchKey{0, string(id[:])}}
	if err := s.latches.lock(ctx, c.key); err != nil {
		return nil, err
	}
	var err error
	for tries := 0; tries < movesMax; tries++ {
		var u uploadRow
		var ok bool
		u, ok, err = s.uploadAt(s.db, id)
		err = s.readError(err)
		if err != nil || !ok || u.State != uploadCompleted || u.Bucket != t.bucket || u.Name != t.name || u.Place.Size == 0 {
			break
		}
		if c.Done, err = s.completedObject(&u); err == nil {
			return c, nil
		}
		if !errors.Is(err, errMoved) {
			break
		}
	}
	if err == nil {
		c.Upload, err = s.Upload(t.bucket, t.name, id)
	}
	if err == nil {
		c.rows = make(map[int]partRow)
		err = s.readError(s.forParts(s.db, id, 0, func(n uint32, p *partRow) bool {
			c.rows[int(n)] = *p
			return true
		}))
	}
	if err != nil {
		c.End()
		return nil, err
	}
	return c, nil
}

// completedObject is the answer to a repeated completion, from the tombstone of the upload.
func (s *Store) completedObject(u *uploadRow) (*ais.Object, error) {
	rec, err := s.recordAt(u.Place)
	if err != nil {
		return nil, err
	}
	m, err := format.DecodeMeta(rec.Meta)
	if err != nil {
		return nil, ais.Errorf(ais.Corrupt, "tombstone of an upload of %q: %w", u.Name, err)
	}
	return &ais.Object{Bucket: u.Bucket, Name: u.Name, Version: m.Version, Created: m.Created, Modified: m.Created,
		ModifiedUnix: u.Unix, PartCount: int(m.Attributes.ETag.Parts), Attributes: m.Attributes}, nil
}

// End lets the upload go.
func (c *Completion) End() { c.s.latches.unlock(c.key) }

// Part gives a stored part and its place in the COMMIT.
func (c *Completion) Part(number int) (ais.PartInfo, format.CommitPart, bool) {
	p, ok := c.rows[number]
	if !ok {
		return ais.PartInfo{}, format.CommitPart{}, false
	}
	return ais.PartInfo{Number: number, Size: p.Size, ETag: p.ETag, Checksum: p.Checksum, ModifiedUnix: p.Unix},
		format.CommitPart{Write: p.Write, Extents: extentsOf(p.Size), ExtentSize: ais.ExtentMax, Size: uint64(p.Size),
			Number: uint32(number), ETag: p.ETag, Checksum: p.Checksum}, true
}

// Saved returns the bytes by which compression has shortened the parts that Choose has returned.
func (c *Completion) Saved(parts []format.CommitPart) (sum int64) {
	for i := range parts {
		sum += c.rows[int(parts[i].Number)].Saved
	}
	return sum
}

// Uploads gives one page of the open uploads of a bucket, by name, then id: of the names in slots that keep
// accepts, nil: of all.
func (s *Store) Uploads(r *ais.UploadListRequest, keep func(ais.Slot) bool) (*ais.UploadPage, error) {
	if err := s.enter(); err != nil {
		return nil, err
	}
	defer s.leave()
	page := &ais.UploadPage{}
	if r.Limit <= 0 {
		return page, nil
	}
	base := appendBucket(nil, spaceUpload, r.Bucket.ID)
	it, err := s.gaps.Open(s.db, escapedFrom(base, r.Prefix), successor(escapedFrom(base, r.Prefix)))
	if err != nil {
		return nil, s.readError(s.indexError(err))
	}
	err = s.fillUploads(it, base, r, page, keep)
	if e := it.Error(); err == nil && e != nil {
		err = s.indexError(e)
	}
	if e := it.Close(); err == nil && e != nil {
		err = s.indexError(e)
	}
	if err != nil {
		return nil, s.readError(err)
	}
	return page, nil
}

func (s *Store) fillUploads(it *vacancy.Cursor, base []byte, r *ais.UploadListRequest, page *ais.UploadPage, keep func(ais.Slot) bool) error {
	var from []byte
	if r.AfterName >= r.Prefix && r.AfterName != "" {
		switch {
		case !r.AfterUpload.IsZero():
			from = append(uploadKey(nil, r.Bucket.ID, r.AfterName, r.AfterUpload), 0)
		default:
			lr := ais.ListRequest{Prefix: r.Prefix, Delimiter: r.Delimiter, After: r.AfterName}
			k := startAfter(nil, &lr)
			if k == nil {
				return nil
			}
			from = escapedFrom(base, string(k))
		}
	}
	for skips, valid := 0, it.SeekGE(from); valid; {
		name, rest, ok := cutEscaped(it.Key()[len(base):])
		if !ok || len(rest) != 16 {
			return ais.Errorf(ais.Corrupt, "cannot decode upload key %x", it.Key())
		}
		if len(page.Uploads)+len(page.Prefixes) == r.Limit {
			page.Truncated = true
			return nil
		}
		if keep != nil && !keep(s.opt.Slot(r.Bucket.ID, string(name))) {
			skips++
			lr := ais.ListRequest{Prefix: r.Prefix, Delimiter: r.Delimiter}
			if skips >= skipsMax && !isCommonPrefix(string(name), &lr) {
				page.Truncated = true
				page.NextName, page.NextUpload = string(name), ais.WriteID(rest)
				return nil
			}
			valid = it.Next()
			continue
		}
		if r.Delimiter != "" {
			if i := strings.Index(string(name[len(r.Prefix):]), r.Delimiter); i >= 0 {
				prefix := string(name[:len(r.Prefix)+i+len(r.Delimiter)])
				page.Prefixes = append(page.Prefixes, prefix)
				page.NextName, page.NextUpload = prefix, ais.WriteID{}
				next := successor([]byte(prefix))
				if next == nil {
					return nil
				}
				valid = it.SeekGE(escapedFrom(base, string(next)))
				continue
			}
		}
		var id ais.WriteID
		copy(id[:], rest)
		u, err := s.listedUpload(r.Bucket.ID, string(name), id)
		switch {
		case ais.IsKind(err, ais.NotFound): // closed since the iterator was made
		case err != nil:
			return err
		default:
			page.Uploads = append(page.Uploads, *u)
			page.NextName, page.NextUpload = u.Name, id
		}
		valid = it.Next()
	}
	return nil
}

// Choose looks up the parts that a completion names, and holds the client's view of them to what is
// stored.
func (c *Completion) Choose(want []ais.CompletedPart) (infos []ais.PartInfo, parts []format.CommitPart, err error) {
	if len(want) == 0 {
		return nil, nil, ais.NounErrorf(ais.Invalid, ais.NounPart, "completing an upload requires at least one part")
	}
	// The order is wrong whatever is stored: it is told first.
	for i := 1; i < len(want); i++ {
		if want[i].Number <= want[i-1].Number {
			return nil, nil, ais.NounErrorf(ais.Invalid, ais.NounOrder, "part %d is listed after part %d", want[i].Number, want[i-1].Number)
		}
	}
	var size int64
	for i := range want {
		w := &want[i]
		info, part, ok := c.Part(w.Number)
		if !ok || w.ETag != info.ETag {
			return nil, nil, ais.NounErrorf(ais.Invalid, ais.NounPart, "part %d does not exist or has a different ETag", w.Number)
		}
		if w.Checksum.Algorithm != ais.ChecksumNone && (w.Checksum.Algorithm != info.Checksum.Algorithm || !bytes.Equal(w.Checksum.Value, info.Checksum.Value)) {
			return nil, nil, ais.NounErrorf(ais.Invalid, ais.NounPart, "part %d has a different checksum", w.Number)
		}
		if i < len(want)-1 && info.Size < ais.PartMin {
			return nil, nil, ais.NounErrorf(ais.Invalid, ais.NounPartSize, "part %d has %d bytes: every part but the last must have at least %d",
				w.Number, info.Size, ais.PartMin)
		}
		size += info.Size
		infos = append(infos, info)
		parts = append(parts, part)
	}
	if size > ais.ObjectMax {
		return nil, nil, ais.NounErrorf(ais.Invalid, ais.NounSize, "object of %d bytes: at most %d", size, int64(ais.ObjectMax))
	}
	return infos, parts, nil
}
