package volume

import (
	"github.com/ais/ais"
	"github.com/ais/ais/mountpath/volume/format"
)

// Presence is what a store has of one record.
type Presence uint8

const (
	Unusable Presence = iota // it is damaged, no entry names it yet, or the index is incomplete
	Absent
	Present    // at any location
	Superseded // by a newer record of its key
)

// Presence looks up the record that a reference names.
func (s *Store) Presence(reference []byte) (Presence, error) {
	if err := s.enter(); err != nil {
		return Unusable, err
	}
	defer s.leave()
	x, err := s.referred(reference)
	if err == nil {
		err = s.clear(x.rec.Slot)
	}
	if err != nil || s.Incomplete(func(b ais.BucketID) bool { return b == x.rec.Bucket }) {
		return Unusable, err
	}
	if x.rec.Type == format.TypeExtent {
		p, err := s.extentPresence(&x.rec)
		return p, s.readError(err)
	}
	switch old, at, _, _, err := s.find(s.db, nil, x.rec.Bucket, string(x.rec.Key), x.rec.VersionID(&x.meta)); {
	case err != nil:
		return Unusable, s.readError(err)
	case at == nowhere || old.Modified.Less(x.rec.Modified):
		return Absent, nil
	case old.Modified != x.rec.Modified:
		return Superseded, nil
	case s.mayBeLost(old.Place):
		return Unusable, nil
	}
	return Present, nil
}

func (s *Store) extentPresence(rec *format.Record) (Presence, error) {
	x, ok, err := s.extentAt(s.db, rec.Write, rec.Sequence)
	if err != nil || !ok {
		return Absent, err
	}
	if staged, err := s.isKey(s.db, writeKey(nil, spaceStaged, rec.Write)); err != nil || staged || s.mayBeLost(x.Place) {
		return Unusable, err
	}
	if dead, err := s.isKey(s.db, writeKey(nil, spaceTrash, rec.Write)); err != nil || dead {
		return Absent, err
	}
	return Present, nil
}

// DoubtShard has LostItems list the records of a data shard, and lets other replicas replace them, until end is called.
// Unlike ShardLost it leaves no trace, so it suits a shard that may become readable again.
func (s *Store) DoubtShard(v ais.VolumeID) (end func()) { return s.shards.doubt(v) }

// LoseKeys records durably that the store lacks the keys in a coded set. Their slots are unknown, so all slots must be
// backfilled from the start.
func (s *Store) LoseKeys(set ais.SetID) error {
	if err := s.enter(); err != nil {
		return err
	}
	defer s.leave()
	l := s.lossOf(damage{}) // of no volume, so of all slots
	err := s.writeSystem(&format.System{Kind: format.SystemLoss, Volume: set.Volume(0), LSN: l.LSN, Version: l.Version, Slots: l.Slots})
	if err == nil {
		s.event(Event{Kind: EventMissing, Volume: set.Volume(0)})
	}
	return err
}
