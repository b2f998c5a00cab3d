package diskset

import (
	"errors"
	"io/fs"
	"log/slog"
	"path"
	"slices"
	"sync/atomic"

	"github.com/ais/ais/mountpath"
	"github.com/ais/ais/volume"
)

// revivals remembers that records have come back into use, until their references to coded sets have been repaired.
// A disk may hang in any call, so its only locks are those of single disks (Disk.marking).
type revivals struct {
	log   *slog.Logger
	begun atomic.Uint64
	ended atomic.Uint64
}

// begin comes before records of some disks are used again, and end after it.
func (r *revivals) begin(disks ...*Disk) (end func()) {
	r.begun.Add(1)
	for _, d := range disks {
		r.write(d)
	}
	return func() { r.ended.Add(1) }
}

// resume is the revival of a disk that a start finds returning. The identity enables a disk before its file is written.
func (r *revivals) resume(d *Disk, a *mountpath.Arrangement) {
	if slices.Contains(a.Returning, d.Path.ID) {
		end := r.begin(d)
		end()
	}
}

// awaitsRelink reports whether an index rebuild or an earlier process has left a revival.
func awaitsRelink(p *mountpath.Path) bool {
	_, err := p.FS.Stat(revivedFile(p))
	return !errors.Is(err, fs.ErrNotExist)
}

// remove removes the file of a disk, unless more than a number of revivals have begun. It leaves that of a disk which
// does not serve: an index rebuild writes the file then, before its revival begins.
func (r *revivals) remove(d *Disk, count uint64) {
	d.marking.Lock()
	defer d.marking.Unlock()
	if d.Store() != nil && r.begun.Load() == count { // in this order, because a revival begins before its store serves
		d.revived.Store(false)
		_ = d.Path.FS.Remove(revivedFile(d.Path)) // a file that stays costs one needless repair
	}
}

// awaitRemoval comes before a store opens, while its disk does not serve. No removal can then take the file that a
// rebuild writes. One that was abandoned cannot either, because the mountpath does not return until that has ended.
func (r *revivals) awaitRemoval(d *Disk) {
	d.marking.Lock()
	defer d.marking.Unlock()
}

// write goes on after a failure, so that a full disk can return: this process still makes the repair.
func (r *revivals) write(d *Disk) {
	d.marking.Lock()
	defer d.marking.Unlock()
	d.revived.Store(true)
	p := d.Path
	_, err := p.FS.Stat(revivedFile(p))
	if err == nil {
		return
	}
	err = p.FS.WriteFileSync(revivedFile(p), nil)
	if err != nil {
		r.log.Warn("cannot record that references to coded sets need a check", "mountpath", p.Dir, "err", err)
	}
}

func revivedFile(p *mountpath.Path) string { return path.Join(p.Data(), volume.RevivedName) }

// Revivals counts how often records have come back into use since the start. They may point into coded sets that were
// freed meanwhile. A revival that no earlier process has repaired counts too.
func (s *Set) Revivals() uint64 { return s.revivals.ended.Load() }

// Relinked says that a repair has ended which began when Revivals returned count.
func (s *Set) Relinked(count uint64) {
	for d := range s.Serving() {
		s.revivals.remove(d, count)
	}
}

func (s *Set) servingDisks() (disks []*Disk) {
	for d := range s.Serving() {
		disks = append(disks, d)
	}
	return disks
}
