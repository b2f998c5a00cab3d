package volume

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"path"
	"slices"
	"sync/atomic"

	"github.com/ais/ais"
)

// A program that copies a running store lists the volumes, and then reads them in any order. It misses what moves to a
// new file meanwhile. So on the only node of a cluster, an emptied volume *waits* in StateUnlinking for Config.CopyWait,
// unchanged. That holds for one without live records too, because a copy may have to go back to them. copied.go has the
// other side.
//
// Tombstones leave although a waiting volume has older records of their keys. An index rebuild still finds them,
// because the volumes that they leave wait too, and are removed after that one.
//
// Two small files tell a copy what it has met:
//
//	<id>.wait   the volume was emptied. A listing with this file has all the volumes that took its records.
//	<id>.vol    a stub in place of a removed volume, so that a copy can tell it from a lost one.

const (
	waitSuffix = ".wait"
	waitFormat = "ais-wait %d %x\n"
	stubFormat = "ais-gone %d %x\n"
)

// emptying is the content of a .wait file. A stub has the time of the removal, and the LSN of its .wait file.
// Release 0.7.0 has 0 there for a volume that went without a wait.
type emptying struct {
	unix int64 // milliseconds
	lsn  ais.LSN
}

func (e emptying) encode(layout string) []byte {
	return fmt.Appendf(nil, layout, e.unix, uint64(e.lsn))
}

func decodeEmptying(layout string, text []byte) (e emptying, ok bool) {
	_, err := fmt.Sscanf(string(text), layout, &e.unix, (*uint64)(&e.lsn))
	return e, err == nil
}

// waitState is a volume's part in this.
type waitState struct {
	purged  atomic.Bool              // tombstones may have left it
	emptied atomic.Pointer[emptying] // not nil once it has a .wait file

	retiredAt ais.LSN // its place in the order of removal; the vacuum's
}

// remains are the small files of the volumes that were removed. While the store runs they are the vacuum's.
type remains struct {
	stubs map[ais.VolumeID]emptying
	waits map[ais.VolumeID]emptying // once its stub has gone, one is dated from then
}

// protects reports whether the store provides for copies.
func (s *Store) protects() bool {
	return s.config.Load().CopyWait > 0 && s.opt.Alone != nil && s.opt.Alone()
}

// keepsWaiting reports whether emptied files may stay now.
func (s *Store) keepsWaiting() bool {
	if !s.protects() || s.cold.hurried.Load() > 0 {
		return false
	}
	return s.space.Free() >= 2*s.space.Reserved() && len(s.space.Shortages()) == 0
}

// outwaited reports whether no copy lasts from a date until now. A date far in the future is that of a wrong clock.
func (s *Store) outwaited(unix int64) bool {
	age := s.opt.Now() - unix
	return max(age, -age) >= s.config.Load().CopyWait.Milliseconds()
}

func (f *file) sound() bool {
	return !f.missing.Load() && !f.unreadable.Load() && !f.cut.Load() && !f.data.Damaged()
}

func (f *file) waits(row *volRow) bool {
	return row.State == StateUnlinking && f.wait.emptied.Load() != nil
}

func (s *Store) anyWaiting() bool {
	_, sum := s.volumes.totals()
	return sum.waiting > 0
}

func (s *Store) waitFile(id ais.VolumeID) string {
	return path.Join(s.volumesDir(), id.String()+waitSuffix)
}

// beginWait comes before StateUnlinking. A full disk must still be vacuumed, so a volume whose wait cannot be recorded has none.
func (s *Store) beginWait(f *file) {
	f.wait.retiredAt = s.opt.Clock.LSN()
	if !s.protects() || !f.sound() {
		return
	}
	e := emptying{unix: s.opt.Now(), lsn: f.wait.retiredAt}
	if err := s.opt.FS.WriteFileSync(s.waitFile(f.id), e.encode(waitFormat)); err != nil {
		s.opt.Logger.Warn("cannot keep an emptied volume for a backup that may be running", "volume", f.id, "err", err)
		return
	}
	f.wait.emptied.Store(&e)
}

// loadWait reads a .wait file. If that is damaged, its volume is the first to go.
func (s *Store) loadWait(id ais.VolumeID) {
	text, _ := s.opt.FS.ReadFile(s.waitFile(id))
	if e, ok := decodeEmptying(waitFormat, text); ok {
		s.cold.remains.waits[id] = e
	}
}

func (s *Store) lacksWaitFile(id ais.VolumeID) bool {
	_, err := s.opt.FS.Stat(s.waitFile(id))
	return errors.Is(err, fs.ErrNotExist)
}

// loadStub reports whether the file of a volume is a stub.
func (s *Store) loadStub(id ais.VolumeID, name string) bool {
	text, _ := s.opt.FS.ReadFile(name) // the caller meets an error again
	stub, ok := decodeEmptying(stubFormat, text)
	if ok {
		s.cold.remains.stubs[id] = stub
	}
	return ok
}

// resumeWaits ends a recovery.
func (s *Store) resumeWaits() error {
	s.early.load(s)
	for _, f := range s.fileList() {
		row, _ := f.known()
		e, emptied := s.cold.remains.waits[f.id]
		delete(s.cold.remains.waits, f.id)
		f.wait.purged.Store(row.VacuumTo > 0)
		switch {
		case emptied && row.State == StateUnlinking:
			f.wait.retiredAt = e.lsn
			f.wait.emptied.Store(&e)
			s.volumes.update(f)
		case emptied: // a rebuilt index may point into it
			if err := s.removeFile(s.waitFile(f.id)); err != nil {
				return err
			}
		case row.State == StateUnlinking && s.lacksWaitFile(f.id): // any volume that waits may be an earlier one
			f.wait.retiredAt = s.opt.Clock.LSN()
		}
	}
	return s.tendLeftovers(false, noCutoff)
}

// retired returns the volumes in StateUnlinking, in the order of their emptying.
func (s *Store) retired() []*file {
	files := slices.DeleteFunc(s.volumes.active(), func(f *file) bool {
		row, _ := f.known()
		return row.State != StateUnlinking
	})
	slices.SortStableFunc(files, func(a, b *file) int { return cmp.Compare(a.wait.retiredAt, b.wait.retiredAt) })
	return files
}

// waitIsOver reports whether a file that has waited since a date may go. Time alone wakes no disk.
func (s *Store) waitIsOver(since int64, awake bool) bool {
	return awake && s.outwaited(since) || !s.keepsWaiting()
}

// awake reports false for a disk that may be asleep, because nothing was written since the last call.
func (c *vacuumState) awake(s *Store) bool {
	before := c.spent
	c.spent = s.space.Written()
	return !s.config.Load().DiskSleeps || c.spent != before
}

// unlink removes the file of an emptied volume. One that has a .wait file leaves a stub.
func (s *Store) unlink(f *file) error {
	s.inventory.due.Store(true)
	e := f.wait.emptied.Load()
	if f.sound() && (e == nil || !s.outwaited(e.unix)) {
		s.early.note(s)
	}
	if e == nil {
		return s.removeFile(f.path)
	}
	stub := emptying{unix: s.opt.Now(), lsn: e.lsn}
	s.cold.remains.waits[f.id] = stub
	if s.protects() && s.opt.FS.WriteFileSync(f.path, stub.encode(stubFormat)) == nil {
		s.cold.remains.stubs[f.id] = stub
		return nil
	}
	return s.removeFile(f.path)
}

func (s *Store) removeFile(name string) error {
	if err := s.opt.FS.Remove(name); !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	return nil
}

// horizon returns the LSN of the last emptying whose volume is removed. A copy with both of its files began after that.
func (r *remains) horizon() (lsn ais.LSN) {
	for id, stub := range r.stubs {
		if _, listed := r.waits[id]; listed {
			lsn = max(lsn, stub.lsn)
		}
	}
	return lsn
}

// removeRemains removes the stubs that no copy can be waiting for, except that of the horizon. A copy that has read a
// stub must still find its .wait file, so that goes one wait later.
func (s *Store) removeRemains(awake bool) error {
	r := &s.cold.remains
	useless := !s.protects()
	horizon := r.horizon()
	for id, stub := range r.stubs {
		isHorizon := stub.lsn != 0 && stub.lsn == horizon
		if !useless && (!awake || !s.outwaited(stub.unix) || isHorizon) {
			continue
		}
		if stub.lsn != 0 && !useless {
			r.waits[id] = emptying{unix: s.opt.Now(), lsn: stub.lsn}
			_ = s.opt.FS.WriteFileSync(s.waitFile(id), r.waits[id].encode(waitFormat)) // only a restart needs the date
		}
		if err := s.removeFile(path.Join(s.volumesDir(), volumeFileName(id))); err != nil {
			return err
		}
		delete(r.stubs, id)
	}
	for id, e := range r.waits {
		_, hasStub := r.stubs[id]
		if hasStub || !useless && (!awake || !s.outwaited(e.unix)) {
			continue
		}
		if err := s.removeFile(s.waitFile(id)); err != nil {
			return err
		}
		delete(r.waits, id)
	}
	return nil
}

// tendLeftovers applies the wait to the shards on the store's disk. Those from cutoff or before go early.
func (s *Store) tendLeftovers(awake bool, cutoff int64) error {
	keeps := s.keepsWaiting()
	if s.space.RefusedLeftovers() {
		s.early.note(s)
	}
	if !keeps && s.space.LeftoverBytes() == 0 { // this spares a cluster the clock
		return s.space.TendLeftovers(false, 0, func(int64) bool { return true })
	}
	return s.space.TendLeftovers(keeps, s.opt.Now(), func(since int64) bool {
		yields := !keeps || since <= cutoff
		if yields && !s.outwaited(since) {
			s.early.note(s)
		}
		return yields || awake && s.outwaited(since)
	})
}

// EndWait lets no file wait for copies until resume is called. Garbage removes those that do. A vacuum that has
// stopped because no space came back tries once more.
func (w Sweep) EndWait() (resume func()) {
	w.s.space.Probe()
	w.s.cold.hurried.Add(1)
	return func() { w.s.cold.hurried.Add(-1) }
}

// removeDue returns when the vacuum's goroutine has removed the files whose wait is over.
func (s *Store) removeDue(ctx context.Context) error {
	if !s.protects() {
		return nil
	}
	return s.order(&vacuumOrder{ctx: ctx, done: make(chan error, 1)}, func(int64) {})
}
