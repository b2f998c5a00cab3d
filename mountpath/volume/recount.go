package volume

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"
	"sync/atomic"

	"github.com/zeebo/xxh3"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/kv"
)

const (
	recountStep     = 1024 // rows between two calls of pace, and in one batch of corrections
	recountRowBytes = 64   // about what a row takes
)

type recounts struct {
	turn sync.Mutex   // two at once would correct a difference twice
	last atomic.Int64 // Unix milliseconds
}

// Recounted returns when Recount last ended, in Unix milliseconds, or 0 if it has not since the store was opened.
func (s *Store) Recounted() int64 { return s.recounts.last.Load() }

// Recount compares the running totals, which Stats and CodedTotals report, and the lists of pending work with the rows of all
// volumes and data shards. It corrects, logs and describes each difference. pace gets the bytes that were read, and may wait.
// The store must be running, and serves meanwhile.
func (s *Store) Recount(ctx context.Context, pace func(context.Context, int64) error) (differences []string, err error) {
	if err := s.enter(); err != nil {
		return nil, err
	}
	defer s.leave()
	s.recounts.turn.Lock()
	defer s.recounts.turn.Unlock()
	audit := &shardAudit{s: s, step: func() error {
		if ctx.Err() != nil {
			return ais.Errorf(ais.Canceled, "recount: %w", context.Cause(ctx))
		}
		return pace(ctx, recountStep*recountRowBytes)
	}}
	var kept shardSums
	err = s.commitFunc(func(*batch) error { // between two batches, the totals are those of the index
		audit.r = s.db.NewSnapshot()
		kept = s.shards.totals()
		differences = s.recountVolumes()
		return nil
	})
	if err != nil {
		return nil, err
	}
	err = audit.run(kept)
	if err := errors.Join(err, s.indexError(audit.r.Close())); err != nil {
		return nil, s.readError(err)
	}
	if err := audit.correct(); err != nil {
		return nil, err
	}
	differences = append(differences, audit.differences()...)
	for _, what := range differences {
		s.opt.Logger.Error("corrected a running total", "mountpath", s.opt.Mountpath, "difference", what)
	}
	s.recounts.last.Store(s.date())
	return differences, nil
}

func (s *Store) recountVolumes() []string {
	kept, counted := s.volumes.recount()
	if kept == counted {
		return nil
	}
	return []string{fmt.Sprintf("the totals of the volumes were %+v, but their rows add up to %+v", kept, counted)}
}

// checkTotals is the part of CheckAccount that Recount covers. No batch may be committed meanwhile.
func (s *Store) checkTotals() error {
	kept := s.shards.totals()
	stored, err := s.storedSums(s.db)
	if err != nil {
		return err
	}
	if !maps.Equal(kept, stored) {
		return fmt.Errorf("the totals of the data shards are %+v in memory, and %+v in the index", kept, stored)
	}
	audit := &shardAudit{s: s, r: s.db, step: func() error { return nil }}
	if err := audit.run(kept); err != nil {
		return err
	}
	differences := append(s.recountVolumes(), audit.differences()...)
	if len(differences) > 0 {
		return errors.New(strings.Join(differences, "; "))
	}
	return nil
}

// shardAudit compares the rows of data shards with what is derived from them.
type shardAudit struct {
	s    *Store
	r    kv.Reader // does not change
	step func() error
	rows int

	lacking shardSums // the count minus the totals
	wrong   []string  // keys that the work lists lack, or should not have
}

func (a *shardAudit) run(kept shardSums) error {
	a.lacking = shardSums{}
	for code, sum := range kept {
		a.lacking.add(code, sum, -1)
	}
	var digest uint64 // of the keys that are due, minus those that are there
	err := a.forRows(func(id ais.VolumeID, row *shardRow) error {
		a.lacking.add(codeOf(row.Bucket, id), row.sum(), +1)
		for _, key := range row.listKeys(id) {
			digest += xxh3.HashString(key)
		}
		return nil
	})
	if err != nil {
		return err
	}
	err = a.forListKeys(func(key []byte) error {
		digest -= xxh3.Hash(key)
		return nil
	})
	if err != nil || digest == 0 {
		return err
	}
	return a.findWrongKeys()
}

// findWrongKeys costs a lookup for each row and each key.
func (a *shardAudit) findWrongKeys() error {
	err := a.forRows(func(id ais.VolumeID, row *shardRow) error {
		for _, key := range row.listKeys(id) {
			listed, err := a.s.isKey(a.r, []byte(key))
			if err != nil {
				return err
			}
			if !listed {
				a.wrong = append(a.wrong, key)
			}
		}
		return nil
	})
	if err != nil {
		return err
	}
	return a.forListKeys(func(key []byte) error {
		id := lastID(key)
		row, err := a.s.shardAt(a.r, id)
		if err == nil && !slices.Contains(row.listKeys(id), string(key)) {
			a.wrong = append(a.wrong, string(key))
		}
		return err
	})
}

func (a *shardAudit) forRows(fn func(ais.VolumeID, *shardRow) error) error {
	return a.s.forShards(a.r, 0, func(id ais.VolumeID, row shardRow) (bool, error) {
		return true, errors.Join(fn(id, &row), a.next())
	})
}

func (a *shardAudit) forListKeys(fn func(key []byte) error) error {
	return a.s.forKeys(a.r, shardsInUse.prefix(), (shardsBare + 1).prefix(), func(key, _ []byte) (bool, error) {
		return true, errors.Join(fn(key), a.next())
	})
}

func (a *shardAudit) next() error {
	a.rows++
	if a.rows%recountStep != 0 {
		return nil
	}
	return a.step()
}

// correct applies the differences to the index as it is now.
func (a *shardAudit) correct() error {
	for keys := range slices.Chunk(a.wrong, recountStep) {
		err := a.s.commitFunc(func(b *batch) error {
			for _, key := range keys {
				id := lastID([]byte(key))
				b.setMember([]byte(key), slices.Contains(b.shard(id).listKeys(id), key))
			}
			return nil
		})
		if err != nil {
			return err
		}
	}
	return a.s.commitFunc(func(b *batch) error {
		b.shards.init()
		maps.Copy(b.shards.sums, a.lacking)
		return nil
	})
}

func (a *shardAudit) differences() (all []string) {
	for _, code := range slices.SortedFunc(maps.Keys(a.lacking), byCode) {
		x := a.lacking[code]
		all = append(all, fmt.Sprintf("the totals of bucket %d with ec=%d+%d lacked %d shards in use, %d empty ones, %d records and %d bytes",
			code.bucket, code.data, code.parity, x.inUse, x.empty, x.records, x.live))
	}
	if len(a.wrong) > 0 {
		all = append(all, fmt.Sprintf("the lists of pending work had %d wrong entries, the first for shard %s", len(a.wrong), lastID([]byte(a.wrong[0]))))
	}
	return all
}
