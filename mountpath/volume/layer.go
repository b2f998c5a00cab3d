package volume

import (
	"errors"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/bufpool"
	"github.com/ais/ais/mountpath/space"
	"github.com/ais/ais/mountpath/volume/format"
)

// PrepareVersion forms a record that creates or replaces a version whose id the caller chooses. The id is also the
// version's place among the others. payload has at most ais.InlineMax bytes, and must not change before Write returns.
func (t *Tx) PrepareVersion(v ais.VersionID, payload []byte, modifiedUnix int64) (*Pending, error) {
	o := t.op(format.TypePut)
	o.meta = format.Meta{ModifiedUnix: modifiedUnix, Created: ais.Stamp(v)}
	if v.IsNull() {
		o.rec.Flags |= format.FlagNullVersion
	}
	o.payload, o.rec.Logical = payload, format.LogicalLen(len(payload))
	if err := t.form(o, space.Client); err != nil {
		return nil, err
	}
	return &Pending{s: t.s, o: o}, nil
}

// ReadInline passes the payload of an inline object to use, which must not keep it. The payload is verified even if
// Config.VerifyGet is off. v and the errors are those of Open.
func (s *Store) ReadInline(bucket ais.BucketID, name string, v *ais.VersionID, use func([]byte)) error {
	if err := s.enter(); err != nil {
		return err
	}
	defer s.leave()
	for tries := 0; ; tries++ {
		r, _, err := s.lookup(bucket, name, v)
		if err != nil {
			return err
		}
		if err = s.readInline(&r, name, use); !errors.Is(err, errMoved) || tries > movesMax {
			return s.corruptRead(&r, bucket, name, err)
		}
	}
}

func (s *Store) readInline(r *row, name string, use func([]byte)) error {
	if r.Kind != rowInline {
		return ais.Errorf(ais.Invalid, "object %q is not stored inline", name)
	}
	f := s.acquire(r.Place)
	if f == nil {
		return s.moved(r.Place)
	}
	defer f.release()
	record := bufpool.Get(int(r.Place.Size))
	defer bufpool.Put(record)
	var payload []byte
	err := s.readChecked(f, record, r.Place.Off, true, func() error {
		rec, err := s.checkHead(f, r, name, record)
		if err != nil {
			return err
		}
		if err := format.VerifyPayload(&rec, record[r.Place.HeadLen:]); err != nil {
			return ais.Errorf(ais.Corrupt, "volume %s: record at %d: %w", f.id, r.Place.Off, err)
		}
		payload, err = contentOf(s.codec, &rec, record[r.Place.HeadLen:][:rec.Stored])
		return err
	})
	if err == nil {
		use(payload)
	}
	return err
}
