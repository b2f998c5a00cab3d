package raftlog

import (
	"errors"
	"path"
	"slices"
	"strconv"
	"strings"

	"go.etcd.io/raft/v3/raftpb"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/disk"
)

const (
	// sealedBase is a file in a sealed log. Unlike the format row, it can be found in a log that is damaged.
	sealedBase = "sealed"
	// replacedSuffix follows the name of a log that Rewrite has replaced, until it is removed.
	replacedSuffix = ".old"
)

// Recode returns the data of a command or of a snapshot in another form. It does not change its argument. A nil Recode
// returns the data as it is.
type Recode func(data []byte) ([]byte, error)

// Recode replaces the snapshot and the entries by their other form.
func (b *Boot) Recode(r Recode) error {
	snapshot, err := r.snapshot(&b.Snapshot)
	if err != nil {
		return err
	}
	b.Snapshot = *snapshot
	b.Entries, err = r.entries(b.Entries)
	return err
}

func (r Recode) snapshot(s *Snapshot) (_ *Snapshot, err error) {
	if r == nil || s == nil {
		return s, nil
	}
	recoded := *s
	recoded.Data, err = r(s.Data)
	return &recoded, err
}

func (r Recode) entries(all []*raftpb.Entry) ([]*raftpb.Entry, error) {
	if r == nil {
		return all, nil
	}
	recoded := slices.Clone(all)
	for i, e := range all {
		if e.GetType() != raftpb.EntryNormal {
			continue
		}
		data, err := r(e.GetData())
		if err != nil {
			return nil, err
		}
		recoded[i] = &raftpb.Entry{Index: e.Index, Term: e.Term, Type: e.Type, Data: data}
	}
	return recoded, nil
}

// Seal passes all that is written from now on through seal. The log must be empty, or hold only what seal has made.
func (l *Log) Seal(seal Recode) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.seal = seal
}

// writeSealed makes a batch durable in the form that the log has.
func (l *Log) writeSealed(p *planned) (err error) {
	if p.snapshot, err = l.seal.snapshot(p.snapshot); err != nil {
		return err
	}
	if p.entries, err = l.seal.entries(p.entries); err != nil {
		return err
	}
	first := l.seal != nil && !l.store.sealed
	if first {
		if err := l.store.markSealed(); err != nil {
			return err
		}
	}
	return l.store.write(p, l.shape.record, first)
}

func (s *store) markSealed() error {
	s.sealed = true
	return s.fs.WriteFileSync(path.Join(s.dir, sealedBase), []byte("The secrets in this log are encrypted.\n"))
}

// Rewrite changes the form of the log and of its spare. It passes all data through open and then through seal, which
// also gets the later writes. Without seal the log becomes plain.
//
// A database keeps replaced rows in its files for an unknown time, so the result is a new database, and the old one is
// removed. A crash leaves the log in one of the two forms. After an error every Write fails.
func (l *Log) Rewrite(open, seal Recode) error {
	l.mu.Lock()
	defer l.mu.Unlock()
	if err := l.checkUsable(); err != nil {
		return err
	}
	if err := l.rewrite(open, seal); err != nil {
		return l.fail(err)
	}
	l.seal = seal
	if l.spare != nil {
		l.checkSpare(l.spare.rewrite(l.store))
	}
	return l.mirrorChange(nil)
}

func (l *Log) rewrite(open, seal Recode) error {
	all, err := l.store.read()
	if err != nil {
		return err
	}
	_, content, err := l.store.bootRows(all, l.shape.record, true)
	if err != nil {
		return err
	}
	if err := content.Recode(open); err != nil {
		return err
	}
	if err := content.Recode(seal); err != nil {
		return err
	}
	p := &planned{next: l.shape, entries: content.Entries}
	if content.Snapshot.Index > 0 {
		p.snapshot = &content.Snapshot
	}
	o := Options{FS: l.store.fs, Dir: l.dir, Logger: l.logger, Sealed: seal != nil}
	if err := writeNew(o, p); err != nil {
		return err
	}
	return l.switchToNew(o)
}

// switchToNew replaces the open database by the one that writeNew has made.
func (l *Log) switchToNew(o Options) error {
	err := l.store.close()
	l.store = nil
	if err != nil {
		return err
	}
	if err := o.FS.Rename(o.Dir, o.Dir+replacedSuffix); err != nil {
		return err
	}
	if err := o.FS.SyncDir(path.Dir(o.Dir)); err != nil {
		return err
	}
	next, _, err := open(o) // it goes on as after a crash at this point
	if err != nil {
		return err
	}
	l.store = next.store
	return nil
}

// dropReplaced removes the files that a log had before Rewrite.
func dropReplaced(fsys disk.FS, dir string) error { return removeLog(fsys, dir+replacedSuffix) }

// SealAsides seals the plain logs that were set aside from o.Dir. It removes those that are damaged, since their
// secrets cannot be told from the rest.
func SealAsides(o Options, seal Recode) error {
	parent, base := path.Split(path.Clean(o.Dir))
	names, err := o.FS.List(path.Clean(parent))
	if err != nil {
		return err
	}
	var errs []error
	for _, name := range names {
		name = strings.TrimSuffix(name, replacedSuffix) // after a crash, the log itself may be missing
		number, isAside := strings.CutPrefix(name, base+asideInfix)
		if _, err := strconv.Atoi(number); err == nil && isAside {
			o.Dir = path.Join(parent, name)
			errs = append(errs, sealAside(o, seal))
		}
	}
	return errors.Join(errs...)
}

func sealAside(o Options, seal Recode) error {
	if err := settleReset(o.FS, o.Dir); err != nil {
		return err
	}
	if err := dropReplaced(o.FS, o.Dir); err != nil {
		return err
	}
	sealed, err := exists(o.FS, path.Join(o.Dir, sealedBase))
	if err != nil || sealed {
		return err
	}
	l, boot, err := Open(o)
	if ais.IsKind(err, ais.Corrupt) {
		o.Logger.Warn("removing a damaged control log that was set aside, because it holds secrets in plain text", "dir", o.Dir)
		return errors.Join(dropReset(o.FS, o.Dir), removeLog(o.FS, o.Dir))
	}
	if err != nil {
		return err
	}
	if !boot.Sealed {
		err = l.Rewrite(nil, seal)
	}
	return errors.Join(err, l.Close())
}
