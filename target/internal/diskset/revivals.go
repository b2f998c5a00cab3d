package diskset

import (
	"errors"
	"io/fs"
	"iter"
	"log/slog"
	"path"
	"sync/atomic"

	"github.com/ais/ais/mountpath"
	"github.com/ais/ais/volume"
)

// revivals remembers that records have come back into use, until their references to coded sets have been repaired.
// It holds no lock, because a disk may hang in any of its calls.
type revivals struct {
	log   *slog.Logger
	begun atomic.Uint64
	ended atomic.Uint64
}

// begin comes before records of some mountpaths are used again, and end after it.
func (r *revivals) begin(paths ...*mountpath.Path) (end func()) {
	r.begun.Add(1)
	for _, p := range paths {
		r.write(p)
	}
	return func() { r.ended.Add(1) }
}

// awaitsRelink reports whether an index rebuild or an earlier process has left a revival.
func awaitsRelink(p *mountpath.Path) bool {
	_, err := p.FS.Stat(revivedFile(p))
	return !errors.Is(err, fs.ErrNotExist)
}

// repaired removes the files, unless more than a number of revivals have begun. serving must look at each disk only when
// its turn comes: an index rebuild writes the file while the disk does not serve, and before its revival begins.
func (r *revivals) repaired(count uint64, serving iter.Seq2[*Disk, *volume.Store]) {
	for d := range serving {
		if r.begun.Load() != count {
			return
		}
		_ = d.Path.FS.Remove(revivedFile(d.Path)) // a file that stays costs one needless repair
		if r.begun.Load() != count {
			r.write(d.Path)
		}
	}
}

// write goes on after a failure, so that a full disk can return: this process still makes the repair.
func (r *revivals) write(p *mountpath.Path) {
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
func (s *Set) Relinked(count uint64) { s.revivals.repaired(count, s.Serving()) }

func (s *Set) servingPaths() (paths []*mountpath.Path) {
	for d := range s.Serving() {
		paths = append(paths, d.Path)
	}
	return paths
}
