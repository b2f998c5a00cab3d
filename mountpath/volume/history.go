package volume

import (
	"cmp"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/kv"
	"github.com/ais/ais/internal/siteorder"
)

func (r *row) record() siteorder.Record {
	x := siteorder.Record{Kind: siteorder.Data, Version: r.version(), Created: r.Created, Modified: r.Modified, ModifiedUnix: r.ModifiedUnix}
	switch r.Kind {
	case rowMarker:
		x.Kind = siteorder.Marker
	case rowTomb:
		x.Kind = siteorder.Tombstone
	}
	return x
}

// History returns the versions, tombstones and open uploads that a store has of a key.
func (s *Store) History(bucket ais.BucketID, name string) (h siteorder.History, err error) {
	if err := s.enter(); err != nil {
		return h, err
	}
	defer s.leave()
	if err := s.clear(s.opt.Slot(bucket, name)); err != nil {
		return h, err
	}
	snap := s.db.NewSnapshot()
	rows, err := s.rowsOf(snap, bucket, name)
	s.counters.nameRows.Add(int64(len(rows)))
	for i := range rows {
		switch l := &rows[i]; {
		case l.kind == logEntry:
			h.Records = append(h.Records, l.row.record())
		case l.kind == logUpload && l.upload.State != uploadUnknown:
			h.Uploads = append(h.Uploads, l.id)
		}
	}
	return h, s.readError(cmp.Or(err, s.indexError(snap.Close())))
}

// Head returns the open uploads of a key, and two records of its history: the newest, and that of one version. Its cost
// does not depend on the number of versions.
func (s *Store) Head(bucket ais.BucketID, name string, v ais.VersionID) (h siteorder.History, err error) {
	if err := s.enter(); err != nil {
		return h, err
	}
	defer s.leave()
	if err := s.clear(s.opt.Slot(bucket, name)); err != nil {
		return h, err
	}
	snap := s.db.NewSnapshot()
	h, err = s.head(snap, bucket, name, v)
	if err == nil {
		err = s.forPrefix(snap, appendEscaped(appendBucket(nil, spaceUpload, bucket), name), func(k, _ []byte) error {
			if len(k) < 16 {
				return ais.Errorf(ais.Corrupt, "cannot decode upload key %x", k)
			}
			h.Uploads = append(h.Uploads, ais.WriteID(k[len(k)-16:]))
			return nil
		})
	}
	return h, s.readError(cmp.Or(err, s.indexError(snap.Close())))
}

// Head returns two records of the key's history: the newest, and that of one version.
func (t *Tx) Head(v ais.VersionID) (siteorder.History, error) {
	h, err := t.s.head(t.s.db, t.bucket, t.name, v)
	return h, t.s.readError(err)
}

func (s *Store) head(r kv.Reader, bucket ais.BucketID, name string, v ais.VersionID) (h siteorder.History, err error) {
	x, at, newest, found, err := s.find(r, nil, bucket, name, v)
	if err == nil && !found {
		newest, found, err = s.newestVersion(r, bucket, name, ais.Stamp{})
	}
	if found {
		h.Set(newest.record())
	}
	if at != nowhere {
		h.Set(x.record())
	}
	return h, err
}
