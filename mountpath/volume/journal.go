package volume

import (
	"context"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"slices"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/disk"
)

// A rebuild is a fixed sequence of steps, which follows from the volumes alone. Each of its batches has a checkpoint with
// the position behind its last step. Pebble persists batches whole and in order, so after any crash the half-built index
// has exactly the steps before its checkpoint. A resumed rebuild goes through the same sequence, and skips those.
//
// Say that a rebuild of the volumes A, B and C stops at {entries, 1, 8192}. The next one
//
//  1. checks that the directory has the same files;
//  2. takes the surveys of A, B and C from the journal, and reports their damage again (journalsurvey.go);
//  3. loads the tables that the applied records have left in memory;
//  4. skips the system records, lists, extents and the entries of A, and reads B from offset 8,192.
//
// Ordinary recovery cannot continue instead. It says what is applied by tracking every record of the tails in memory,
// and it would repeat the survey, which reads the whole disk.

// journalVersion must change with the rows of the journal, the order of the steps, or what a step writes.
const journalVersion = 1

// stage is a part of a replay.
type stage int

// The stages, in order.
const (
	stageSurvey stage = iota
	stageSystems
	stageLists
	stageLateNotices
	stageExtents
	stageEntries
)

// pass returns the pass of Progress for a stage that scans the tails.
func (st stage) pass() int {
	switch st {
	case stageExtents:
		return passExtents
	case stageEntries:
		return passEntries
	}
	return passSurvey
}

// position is the next step of a replay. The zero value is the first one.
type position struct {
	Stage  stage
	Item   int   // the index of a tail, system record or location list
	Offset int64 // in that tail: the end of a record, or 0

	// BehindNewGap says that the scan has passed a gap which the survey did not find. Only the end of the tail shows
	// whether records were missed, so a rebuild cannot resume here.
	BehindNewGap bool
}

// covers reports whether all of an item is before p.
func (p position) covers(st stage, item int) bool {
	return st < p.Stage || st == p.Stage && item < p.Item
}

// checkpoint is the row that says how far a rebuild has come, and on which inputs.
type checkpoint struct {
	Inputs     string // see digestInputs
	AbsentSets string // see digestAbsentSets; it counts from stageSystems on
	At         position
	Percent    int64
	Steps      int64
}

// journal keeps the state of a rebuild in the index that it builds.
type journal struct {
	s     *Store
	saved checkpoint // of the last batch

	unflushedBytes int64 // of the records that were read since the last flush
	keptDamage     int   // the length of Store.damaged at the last commit
}

func checkpointKey() []byte { return []byte{spaceJournal} }

// begin starts the journal of an empty index.
func (j *journal) begin(ctx context.Context) (err error) {
	j.saved.Inputs, err = j.s.digestInputs(ctx)
	return err
}

// load reads the checkpoint of a half-built index, and fails unless the rebuild can resume there.
func (j *journal) load(ctx context.Context) error {
	s := j.s
	if err := j.read(checkpointKey(), &j.saved); err != nil {
		return fmt.Errorf("it has stopped before its first checkpoint, or lost it: %w", err)
	}
	inputs, err := s.digestInputs(ctx)
	if err != nil {
		return err
	}
	if inputs != j.saved.Inputs {
		return errors.New("the volumes have changed")
	}
	if j.saved.At.BehindNewGap {
		return errors.New("records became unreadable during the rebuild")
	}
	s.opt.Progress.percent.Store(j.saved.Percent)
	s.opt.Progress.steps.Add(j.saved.Steps)
	s.opt.Logger.Info("resuming the index rebuild", "mountpath", s.opt.Mountpath, "percent", j.saved.Percent)
	return nil
}

// digestInputs identifies the volume files, and the options that decide on the steps. It leaves the sizes to the surveys,
// because a survey may restore the padding at the end of a file.
func (s *Store) digestInputs(ctx context.Context) (string, error) {
	sum := sha256.New()
	slots := []ais.Slot{s.opt.Slot(1, "a"), s.opt.Slot(2, "b")} // an offline command may lack the seed
	text := fmt.Appendln(nil, journalVersion, indexVersion, slots, s.copied.live, s.copied.horizon)
	sum.Write(text)
	for _, f := range s.fileList() {
		if err := interrupted(ctx); err != nil {
			return "", err
		}
		s.opt.Progress.step()
		birth, err := disk.BirthOf(s.opt.FS, f.path)
		if err != nil && !f.unreadable.Load() {
			return "", fmt.Errorf("volume %s: %w", f.id, err)
		}
		text = fmt.Appendln(text[:0], f.id, birth, f.placeID, f.class, f.unreadable.Load(), f.size > headerEnd)
		sum.Write(text)
	}
	return fmt.Sprintf("%x", sum.Sum(nil)), nil
}

// digestAbsentSets identifies the coded sets that a live copy lacks.
func (s *Store) digestAbsentSets() string {
	var sets []ais.SetID
	for set, absent := range s.copied.absent {
		if absent {
			sets = append(sets, set)
		}
	}
	slices.Sort(sets)
	return fmt.Sprintf("%x", sha256.Sum256(fmt.Append(nil, sets)))
}

// restoreMemory follows the surveys and limits. It loads what the steps before the checkpoint have left in memory.
func (j *journal) restoreMemory(ctx context.Context) error {
	s := j.s
	absent := s.digestAbsentSets()
	if j.saved.At.Stage == stageSurvey {
		j.saved.AbsentSets = absent
		return nil
	}
	if absent != j.saved.AbsentSets {
		return errors.New("the shards of the restored copy have changed")
	}
	err := s.forVolumes(func(id ais.VolumeID, row volRow) error {
		f := s.file(id)
		if f == nil { // noteMissing finds it again
			return nil
		}
		f.row = row
		f.data.IndexEndsAt(row.IndexedTo)
		f.data.RestoreDamage(row.Bad)
		s.publishRow(f)
		return nil
	})
	if err != nil {
		return err
	}
	return s.loadTables(ctx, true)
}

// commit writes a batch with its checkpoint. It flushes after Config.FlushBytes of records, which bounds what a crash loses.
func (j *journal) commit(b *batch, at position) error {
	s := j.s
	if at.Stage > stageSurvey { // the rows of the surveys keep their own damage
		if err := j.keepDamage(); err != nil {
			return err
		}
	}
	if at != j.saved.At { // attempts that fail at one place must not look like progress
		j.saved.At = at
		j.saved.Percent = s.opt.Progress.percent.Load()
		j.saved.Steps = s.opt.Progress.Steps()
	}
	if err := b.setJSON(checkpointKey(), j.saved); err != nil {
		return err
	}
	if err := b.commit(); err != nil {
		return s.indexError(err)
	}
	if j.unflushedBytes < s.config.Load().FlushBytes {
		return nil
	}
	j.unflushedBytes = 0
	return s.flushIndex()
}

// keepDamage makes damage durable before the step that has found it, because that step will not be repeated.
func (j *journal) keepDamage() error {
	s := j.s
	s.damageMu.Lock()
	found := len(s.damaged)
	s.damageMu.Unlock()
	if found == j.keptDamage {
		return nil
	}
	j.keptDamage = found
	return s.keepUnrecorded()
}

func (b *batch) setJSON(key []byte, row any) (err error) {
	b.key = append(b.key[:0], key...)
	b.val, err = json.Marshal(row)
	if err != nil {
		return fmt.Errorf("journal row %x: %w", key, err)
	}
	b.set()
	return nil
}

// read decodes a row that must exist.
func (j *journal) read(key []byte, row any) error {
	value, ok, done, err := get(j.s.db, key)
	if err != nil {
		return j.s.indexError(err)
	}
	if !ok {
		return fmt.Errorf("the half-built index has no journal row %x", key)
	}
	return j.s.indexError(errors.Join(json.Unmarshal(value, row), done()))
}

// dropJournal deletes the journal of an index that has taken effect. Before the rename, a crash would lose the whole rebuild.
func (s *Store) dropJournal() error {
	has, err := s.isKey(s.db, checkpointKey())
	if err != nil || !has {
		return err
	}
	b := s.newBatch(false)
	defer b.close()
	if err := b.b.DeleteRange([]byte{spaceJournal}, []byte{spaceJournal + 1}, nil); err != nil {
		return s.indexError(err)
	}
	return b.commit()
}
