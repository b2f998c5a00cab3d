package volume

import (
	"context"
	"encoding/binary"
	"time"

	"github.com/ais/ais"
)

const (
	// censusShare bounds the time that is spent on counting tombstones: one part in so many.
	censusShare = 50
	// censusPauseIdle is the pause for each counted row while nothing is written. Only time can release a tombstone then.
	censusPauseIdle = 5 * time.Millisecond
)

// tombCensus is a count of the tombstones in the index. The rows of volumes cannot replace it: they have only the newest
// stamp, and the stamps of different homes need never pass each other. It guides the choice of volumes; mayLeave decides.
type tombCensus struct {
	leaving  map[ais.VolumeID]int64 // bytes that a vacuum would not copy
	unpurged int64                  // bytes
	at       time.Time
	took     time.Duration
	rows     int
	volumes  volumeSum // as they were before the count
}

// lasts returns the least time until the next count.
func (c *tombCensus) lasts(s *Store) time.Duration {
	_, volumes := s.volumes.totals()
	if volumes == c.volumes {
		return max(censusShare*c.took, time.Duration(c.rows)*censusPauseIdle)
	}
	return censusShare * c.took
}

// census returns a count that is at most so old, or as old as its cost requires. With an age of 0 it always counts.
func (c *vacuumState) census(ctx context.Context, s *Store, age time.Duration) (*tombCensus, error) {
	if last := c.tombs.Load(); last != nil && age > 0 && time.Since(last.at) < max(age, last.lasts(s)) {
		return last, nil
	}
	next := &tombCensus{leaving: map[ais.VolumeID]int64{}, at: time.Now()}
	_, next.volumes = s.volumes.totals()
	held := s.taking.Load() > 0 || s.holdsTombs(nil)
	count := func(slot ais.Slot, modified ais.Stamp, at place, needed bool) error {
		if !s.facts.Purgeable(slot, modified) {
			next.unpurged += at.Size
		} else if !needed && !held {
			next.leaving[at.Volume] += at.Size
		}
		return ctx.Err()
	}
	err := s.forRange([]byte{spaceTomb}, []byte{spaceTomb + 1}, func(k, v []byte) error {
		next.rows++
		r, err := decodeRow(v)
		if err != nil {
			return err
		}
		bucket := ais.BucketID(binary.BigEndian.Uint64(k[1:]))
		name, _, _ := cutEscaped(k[9:])
		slot := s.opt.Slot(bucket, string(name))
		return count(slot, r.Modified, r.Place, r.Shadows > 0 || s.opt.Retains != nil && s.opt.Retains(bucket, r.Modified, slot))
	})
	if err == nil {
		err = s.forRange([]byte{spaceUploadID}, []byte{spaceUploadID + 1}, func(_, v []byte) error {
			next.rows++
			u, err := decodeUploadRow(v)
			if err != nil || u.State == uploadOpen || s.opt.clusterNow()-u.Unix < uploadKept {
				return err
			}
			return count(u.Slot, u.Modified, u.Place, u.Shadows > 0)
		})
	}
	if ctx.Err() != nil {
		return nil, ais.Errorf(ais.Canceled, "count tombstones: %w", context.Cause(ctx))
	}
	if err != nil {
		return nil, s.readError(err)
	}
	next.took = time.Since(next.at)
	c.tombs.Store(next)
	return next, nil
}
