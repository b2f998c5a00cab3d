package volume

import (
	"context"
	"errors"
	"fmt"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/kv"
	"github.com/ais/ais/mountpath/volume/format"
)

// CheckReport is what Check found. Sizes are bytes.
type CheckReport struct {
	Volumes  int            `json:"volumes"`
	Records  int64          `json:"records"` // live ones, verified
	Bytes    int64          `json:"bytes"`
	Packed   int64          `json:"packed"` // live ones in coded sets, not looked at
	Dead     int64          `json:"dead"`
	Findings []CheckFinding `json:"findings"`
}

// CheckFinding is one thing that is wrong.
type CheckFinding struct {
	Volume ais.VolumeID `json:"volume"`
	Offset int64        `json:"offset"`
	Object string       `json:"object,omitempty"`
	What   string       `json:"what"`
}

// findingsMax bounds a report; a disk that is worse than this needs no longer list.
const findingsMax = 1000

// Check reads every record that the index points at, verifies head and payload, looks for the extents of every object
// and part, and holds the account of the volumes to the index.
// It changes nothing but wrong totals: see Recount. The store must be running, and serves meanwhile.
func (s *Store) Check(ctx context.Context) (*CheckReport, error) {
	return s.CheckWithProgress(ctx, func(int64, int64) {})
}

// CheckWithProgress is Check. After each row of the index, progress gets the records and bytes that were verified for it.
func (s *Store) CheckWithProgress(ctx context.Context, progress func(records, bytes int64)) (*CheckReport, error) {
	if err := s.enter(); err != nil {
		return nil, err
	}
	defer s.leave()
	s.checkVolumes(ctx, true)
	if err := s.quarantineChecked(); err != nil {
		return nil, err
	}
	r := &CheckReport{}
	deferred := s.deferred.buckets() // before the snapshot, which has all lists that are not deferred now
	snap := s.db.NewSnapshot()
	c := &checker{s: s, ctx: ctx, snap: snap, deferred: deferred, report: r, progress: progress}
	defer func() { c.err = errors.Join(c.err, snap.Close()) }()
	for _, space := range []byte{spaceCurrent, spaceVersion, spaceTomb, spaceExtent, spaceUploadID, spacePart, spaceSystem} {
		if err := c.space(space); err != nil {
			return nil, err
		}
	}
	for _, f := range s.fileList() {
		row, dead := f.known()
		r.Volumes++
		r.Dead += dead
		switch row.State {
		case StateMissing:
			c.add(place{Volume: f.id}, "", fmt.Errorf("the volume is missing"))
		case StateQuarantined:
			c.add(place{Volume: f.id}, "", fmt.Errorf("the volume is in quarantine"))
		}
	}
	differences, err := s.Recount(ctx, func(context.Context, int64) error { return nil })
	if err != nil {
		return nil, err
	}
	for _, what := range differences {
		c.add(place{}, "", errors.New(what))
	}
	if err := s.CheckAccount(); err != nil {
		if s.broken() != nil && !IsIndexError(err) {
			return nil, err
		}
		c.add(place{}, "", err)
	}
	return r, c.err
}

type checker struct {
	s        *Store
	ctx      context.Context
	snap     kv.Reader
	deferred map[ais.BucketID]bool // some of their extents are not indexed yet
	report   *CheckReport
	progress func(records, bytes int64)
	buf      []byte
	err      error
}

func (c *checker) add(p place, object string, err error) {
	if len(c.report.Findings) < findingsMax {
		c.report.Findings = append(c.report.Findings, CheckFinding{Volume: p.Volume, Offset: p.Off, Object: object, What: err.Error()})
	}
}

// space checks what the rows of one key space point at.
func (c *checker) space(space byte) error {
	it, err := c.snap.NewIter([]byte{space}, []byte{space + 1})
	if err != nil {
		return c.s.readError(c.s.indexError(err))
	}
	for valid := it.First(); valid && err == nil; valid = it.Next() {
		if err = c.ctx.Err(); err != nil {
			err = ais.Errorf(ais.Canceled, "check: %w", err)
			break
		}
		records, bytes := c.report.Records, c.report.Bytes
		c.row(space, it.Key(), it.Value())
		c.progress(c.report.Records-records, c.report.Bytes-bytes)
	}
	if err == nil {
		err = c.s.indexError(it.Error())
	}
	if e := it.Close(); err == nil {
		err = c.s.indexError(e)
	}
	return err
}

// row checks one row.
func (c *checker) row(space byte, k, v []byte) {
	var p place
	var hash uint64
	var err error
	hasHash := true
	switch space {
	case spaceExtent:
		var x extentRow
		x, err = decodeExtentRow(v)
		p, hash = x.Place, x.PayloadHash
	case spaceUploadID:
		var u uploadRow
		u, err = decodeUploadRow(v)
		p, hasHash = u.Place, false
		if err == nil && p.Size == 0 {
			return
		}
	case spacePart:
		var x partRow
		x, err = decodePartRow(v)
		p, hash = x.Place, x.PayloadHash
	case spaceSystem:
		var x systemRow
		x, err = decodeSystemRow(v)
		p, hasHash = x.Place, false
	default:
		var x row
		x, err = decodeRow(v)
		p, hash = x.Place, x.PayloadHash
	}
	object := ""
	if space == spaceCurrent && len(k) > 9 {
		object = string(k[9:])
	}
	if err == nil && !p.Volume.Coded() {
		err = c.record(p, hash, hasHash)
	}
	switch {
	case p.Volume.Coded(): // whoever keeps the shard looks after it
		c.report.Packed++
	case errors.Is(err, errMoved): // vacuum or a writer was faster; the row that counts now is sound, or checked next time
	case err != nil:
		c.add(p, object, err)
	default:
		c.report.Records++
		c.report.Bytes += p.Size
	}
}

// record verifies a record where it lies.
func (c *checker) record(p place, hash uint64, hasHash bool) error {
	f := c.s.file(p.Volume)
	if f == nil || !f.acquireAt(p.Off) {
		return c.s.moved(p)
	}
	defer f.release()
	if int64(cap(c.buf)) < p.Size {
		c.buf = make([]byte, p.Size)
	}
	b := c.buf[:p.Size]
	if err := f.readFull(b, p.Off); err != nil {
		return err
	}
	rec, n, err := format.DecodeHead(b, f.placeID, p.Off)
	if err != nil {
		return ais.Errorf(ais.Corrupt, "the record header is corrupt: %w", err)
	}
	if hasHash && rec.PayloadHash != hash {
		return ais.Errorf(ais.Corrupt, "the record does not match its index entry")
	}
	if err := format.VerifyPayload(&rec, b[n:]); err != nil {
		return err
	}
	return c.complete(&rec, b[n:n+int(rec.Stored)])
}

// complete verifies that the index has all extents that a record names.
func (c *checker) complete(rec *format.Record, payload []byte) error {
	missing, err := c.s.missingExtents(c.snap, rec, payload)
	if err != nil || missing == 0 || c.s.dead(rec) || c.deferred[rec.Bucket] {
		return err
	}
	return ais.Errorf(ais.Corrupt, "%q is incomplete: it lacks %d of its extents", rec.Key, missing)
}
