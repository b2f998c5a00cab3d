package volume

import (
	"github.com/ais/ais"
	"github.com/ais/ais/volume/format"
)

// PrepareVersion forms a record that creates or replaces a version whose id the caller chooses. The id is also the
// version's place among the others. payload has at most ais.InlineMax bytes, and must not change before Write returns.
func (t *Tx) PrepareVersion(v ais.VersionID, payload []byte, modifiedUnix int64) (*Pending, error) {
	o := t.op(format.TypePut)
	o.meta = format.Meta{ModifiedUnix: modifiedUnix, Created: ais.Stamp(v)}
	if v.IsNull() {
		o.rec.Flags |= format.FlagNullVersion
	}
	o.payload, o.rec.Logical = payload, uint64(len(payload))
	if err := t.form(o, false); err != nil {
		return nil, err
	}
	return &Pending{s: t.s, o: o}, nil
}

// OpenVerified is Open for an inline object, and verifies its payload even if Config.VerifyGet is off.
func (s *Store) OpenVerified(bucket ais.BucketID, name string, v *ais.VersionID) (*Reader, error) {
	config := s.config.Load()
	rd, err := s.Open(bucket, name, v)
	if err != nil || rd.row.Kind != rowInline || config.VerifyGet && s.config.Load() == config {
		return rd, err
	}
	at := rd.row.Place
	f := s.file(at.Volume)
	if f == nil { // a vacuum has removed the volume since the read
		_ = rd.Close() // nothing was read
		return s.OpenVerified(bucket, name, v)
	}
	rec, n, err := format.DecodeHead(rd.buf, f.placeID, at.Off)
	if err == nil {
		err = format.VerifyPayload(&rec, rd.buf[n:])
	}
	if err != nil {
		err = s.corruptRead(&rd.row, bucket, name, ais.Errorf(ais.Corrupt, "volume %s: record at %d: %w", f.id, at.Off, err))
		_ = rd.Close() // nothing was read
		return nil, err
	}
	return rd, nil
}
