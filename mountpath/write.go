package mountpath

import (
	"log/slog"
	"path"
	"slices"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/disk"
	"github.com/ais/ais/mountpath/space"
)

// place is a file that an identity goes to: target.json, whose id is 0, or the identity of a member.
type place struct {
	id   ais.MountpathID
	name string

	failed     <-chan struct{} // Path.Failed, or nil
	supervised bool            // see Set.Supervise
	device     uint64          // disk.Usage.DeviceID, or 0
	mayLag     bool            // it has the epoch, so it can miss this change if it is full
	done       bool            // an earlier attempt of write has dealt with it
}

// writer replaces identities, and waits for each until its deadline. One goroutine at a time uses it.
type writer struct {
	fs       disk.FS
	log      *slog.Logger
	stop     <-chan struct{} // ends the waits for space; may be nil
	record   place
	patience time.Duration
	activity func(fsys disk.FS, device uint64) disk.Activity
	// hanging are writes whose end nobody has seen. Until it comes, no other one may begin there: the older could
	// come last.
	hanging map[string]<-chan error
}

func newWriter(o *Options) *writer {
	return &writer{fs: o.FS, log: o.Logger, record: place{name: o.Record}, patience: o.Patience, activity: disk.ActivityOf,
		hanging: map[string]<-chan error{}}
}

// commit makes an identity durable, and gives those that did not take it. must are the members that it is about: if one
// does not take it that is an error, and nobody else has it. If they are new, target.json first says so: only who is joining
// may lack an identity. Then it goes to all others and target.json at once, for each of these files says everything, and the
// newest counts: it is durable if one took it.
func (w *writer) commit(id identity, joining bool, must, others []place) (failed map[ais.MountpathID]error, err error) {
	if joining {
		first := id.clone()
		for _, p := range must {
			first.member(p.id).State = Joining
		}
		first.setLyings(first.lyings()) // without them some slots lie as they are to lie
		if failed, err = w.write(first, w.record); err != nil || len(failed) > 0 {
			return failed, firstOf(err, failed)
		}
	}
	if failed, err = w.write(id, must...); err != nil || len(failed) > 0 {
		return failed, firstOf(err, failed)
	}
	return w.write(id, append(slices.Clone(others), w.record)...)
}

func firstOf(err error, failed map[ais.MountpathID]error) error {
	for _, e := range failed {
		if err == nil {
			err = e
		}
	}
	return err
}

// write writes an identity to some places at once, and gives what went wrong at each. An error of its own means that
// nothing was written, or that the start was given up. It waits out a shortage of descriptors, memory or space, which must not count against a disk.
func (w *writer) write(id identity, to ...place) (map[ais.MountpathID]error, error) {
	to = slices.Clone(to)
	for attempt := 0; ; attempt++ {
		failed, err := w.writeOnce(id, to, attempt == 0)
		if err != nil {
			return nil, err
		}
		excuseFull(to, failed)
		i := slices.IndexFunc(to, func(p place) bool { return disk.IsShortage(failed[p.id]) || disk.IsFull(failed[p.id]) && w.exists(p) })
		if i < 0 {
			return failed, nil
		}
		if attempt == 1 {
			w.log.Error("waiting until a mountpath identity can be written; if the disk is full, free a few MiB on it", "err", failed[to[i].id])
		}
		select {
		case <-time.After(shortagePause):
		case <-w.stop:
			return nil, failed[to[i].id]
		}
	}
}

// excuseFull removes the lack of space from the failures of an attempt, at the places that need no further one.
func excuseFull(to []place, failed map[ais.MountpathID]error) {
	onMountpath := slices.ContainsFunc(to, func(p place) bool { return p.id != 0 && failed[p.id] == nil })
	for i, p := range to {
		if disk.IsFull(failed[p.id]) && (p.done || p.mayLag && onMountpath) {
			delete(failed, p.id)
		}
		to[i].done = failed[p.id] == nil
	}
}

// exists reports whether a place has an identity already. A full disk without one is refused, not waited for.
func (w *writer) exists(p place) bool {
	_, err := w.fs.Stat(p.name)
	return err == nil
}

const shortagePause = 100 * time.Millisecond

func (w *writer) writeOnce(id identity, to []place, first bool) (map[ais.MountpathID]error, error) {
	files := make([][]byte, len(to))
	for i, p := range to {
		mine, err := id, error(nil)
		mine.Mountpath = p.id
		if files[i], err = mine.encode(); err != nil {
			return nil, err
		}
	}
	waits := make([]<-chan error, len(to))
	deadlines := make([]*deadline, len(to))
	for i, p := range to {
		if w.hangs(p.name) {
			continue
		}
		done := make(chan error, 1) // buffered: nobody may be waiting any more
		go func() { done <- w.replace(p, files[i], first) }()
		waits[i] = done
		deadlines[i] = w.newDeadline(p)
	}
	failed := map[ais.MountpathID]error{}
	for i, p := range to {
		if err := w.wait(p, waits[i], deadlines[i]); err != nil {
			failed[p.id] = p.failure(err)
		}
	}
	return failed, nil
}

// replace writes an identity. On a full disk it borrows from the ballast, and the first attempt pays back with the file
// that it replaces. A later one leaves those blocks to other places on the filesystem, and may use a spare.
func (w *writer) replace(p place, file []byte, first bool) error {
	account := space.New(w.fs, path.Dir(p.name))
	err := account.Cushion(w.fs).WriteFileSync(p.name, file)
	if disk.IsFull(err) && !first && !p.done {
		return account.Spares().WriteFileSync(p.name, file)
	}
	if err == nil && first {
		account.Regain(int64(len(file)))
	}
	return err
}

// hangs reports whether a write of before has not ended.
func (w *writer) hangs(name string) bool {
	done := w.hanging[name]
	if done == nil {
		return false
	}
	select {
	case <-done:
		delete(w.hanging, name)
		return false
	default:
		return true
	}
}

// wait waits for a write until its deadline has passed or its mountpath is disabled; done is nil if none could begin.
func (w *writer) wait(p place, done <-chan error, d *deadline) error {
	if done == nil {
		return errSlow
	}
	select {
	case err := <-done:
		return err
	case <-p.failed:
	case <-time.After(d.left()):
		if d.renew() {
			return w.wait(p, done, d)
		}
	}
	select {
	case err := <-done: // both were there
		return err
	default:
		w.hanging[p.name] = done
		return errSlow
	}
}

func (p place) failure(err error) error {
	if p.id == 0 {
		return ais.Errorf(ais.Unavailable, "write the target's record: %w", err)
	}
	return ais.Errorf(ais.Unavailable, "mountpath %s: write its identity %s: %w", p.id, p.name, err)
}

var errSlow = ais.Errorf(ais.Unavailable, "the disk does not respond")
