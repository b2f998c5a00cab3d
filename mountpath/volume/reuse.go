package volume

import (
	"bytes"
	"errors"

	"github.com/ais/ais"
	"github.com/ais/ais/mountpath/space"
	"github.com/ais/ais/mountpath/volume/format"
)

// Versions of one key can share their extents: their COMMITs list the same writes. The version for which the extents were
// written is the origin, and its record does not change. Every other one names the origin in its metadata, and has a row in
// spaceShare. So all versions that use a write can be found from any of them, in whatever order their records arrive.

// ErrNotReusable says that Entry.Reuse has changed, or has no extents on this disk. Nothing was written.
var ErrNotReusable = errors.New("the stored payload cannot be reused")

// prepareReuse completes a record with the part list of another version of the key.
func (t *Tx) prepareReuse(o *op, source *ais.Object) (*Pending, error) {
	s := t.s
	x, _, err := s.lookup(t.bucket, t.name, &source.Version)
	if err != nil || x.Modified != source.Modified || x.Writes == 0 {
		return nil, ErrNotReusable
	}
	closing, err := o.inheritParts(s, &x)
	if err != nil {
		return nil, ErrNotReusable // reading the payload repairs or reports the damage
	}
	if !s.writes.use(o.writes) {
		return nil, ErrNotReusable
	}
	defer s.writes.unuse(o.writes, false)
	for _, w := range o.writes {
		if here, _, err := s.isHere(w); err != nil || !here {
			return nil, ErrNotReusable
		}
	}
	if err := t.form(o, space.Client); err != nil {
		return nil, err
	}
	if s.facts.GivenUp(t.slot, t.bucket, x.LSN) {
		s.abandon(o)
		return nil, ErrNotReusable
	}
	p := &Pending{s: s, o: o, Object: t.objectOf(o)}
	if closing != nil {
		p.wire = append(p.Records(), closing)
	}
	return p, nil
}

// inheritParts copies what describes the payload from a version's COMMIT. That includes its upload, whose parts a rebuild
// would otherwise discard once that COMMIT is gone. It returns the record that has closed the upload, if there is one.
func (o *op) inheritParts(s *Store, x *row) (closing []byte, err error) {
	wire, rec, err := s.readWire(x.Place)
	if err != nil {
		return nil, err
	}
	was, err := format.DecodeMeta(rec.Meta)
	if err != nil {
		return nil, err
	}
	o.rec.Type, o.rec.Logical, o.payload = format.TypeCommit, rec.Logical, wire[rec.HeadLen():][:rec.Stored]
	parts, err := format.DecodeCommit(o.payload)
	if err != nil {
		return nil, err
	}
	o.writes = writesOfParts(parts)
	m := &o.meta
	m.Upload, m.PartCount, m.Attributes.Encryption, m.Shares, m.Origin = was.Upload, was.PartCount, was.Attributes.Encryption, was.Shares, was.Origin
	m.Saved = was.Saved
	if replaces := x.Null && o.rec.Flags&format.FlagNullVersion != 0; !replaces && !m.Shares {
		m.Shares, m.Origin = true, x.version()
	}
	return s.closing(&rec)
}

func shareKey(b []byte, x *row) []byte {
	version := x.version()
	return append(writeKey(b, spaceShare, x.First), version[:]...)
}

// sharing reports whether an entry has a row in spaceShare.
func (r *row) sharing() bool { return r.Shares && r.Writes > 0 }

// usedByOthers reports whether another version of the key uses the extents of a COMMIT. If that cannot be read, the batch fails.
func (b *batch) usedByOthers(bucket ais.BucketID, name string, x *row) bool {
	if x.sharing() && x.Origin != x.version() {
		origin, at, _, _, err := b.s.find(b.r, nil, bucket, name, x.Origin)
		if b.failed = errors.Join(b.failed, err); at != nowhere && origin.First == x.First {
			return true
		}
	}
	own := shareKey(nil, x)
	err := b.s.forPrefix(b.r, writeKey(nil, spaceShare, x.First), func(key, _ []byte) error {
		if !bytes.Equal(key, own) {
			return errShared
		}
		return nil
	})
	if !errors.Is(err, errShared) {
		b.failed = errors.Join(b.failed, err)
	}
	return err != nil
}

var errShared = errors.New("the write is shared")
