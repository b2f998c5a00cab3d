package disk

import (
	"bytes"
	"io"
	"slices"
)

// volatile is a file without the calls that serve only durability.
type volatile struct{ File }

func (volatile) Sync() error                  { return nil }
func (volatile) Preallocate(_, _ int64) error { return nil }
func (volatile) Writeback(_, _ int64) error   { return nil }

// scratchFile is a file that was created in an Overlay.
type scratchFile struct {
	volatile
	o *Overlay
}

func (f scratchFile) WriteAt(p []byte, off int64) (int, error) {
	n, err := f.File.WriteAt(p, off)
	return n, f.o.scratchError(err)
}

func (f scratchFile) WriteVec(bufs [][]byte, off int64) (int, error) {
	n, err := f.File.WriteVec(bufs, off)
	return n, f.o.scratchError(err)
}

// patch is how a file differs from the one below the Overlay. Once published, it never changes.
type patch struct {
	kept   int64 // bytes of the lower file that no truncation has cut off
	size   int64
	writes []patchWrite // the oldest first
}

type patchWrite struct {
	off  int64
	data []byte
}

func (o *Overlay) patchOf(file string) *patch {
	o.mu.RLock()
	defer o.mu.RUnlock()
	return o.patches[file]
}

// patchedFile is a file that exists below an Overlay. It is open only for reading there.
type patchedFile struct {
	volatile
	o    *Overlay
	name string
}

func (f patchedFile) ReadAt(b []byte, off int64) (int, error) {
	p := f.o.patchOf(f.name)
	if p == nil {
		return f.File.ReadAt(b, off)
	}
	before := func(end int64) int64 { return min(max(end-off, 0), int64(len(b))) }
	kept, n := before(p.kept), before(p.size)
	if read, err := f.File.ReadAt(b[:kept], off); int64(read) < kept {
		return 0, err
	}
	clear(b[kept:n])
	for _, w := range p.writes {
		from, to := before(w.off), before(w.off+int64(len(w.data)))
		if from < to {
			copy(b[from:to], w.data[off+from-w.off:])
		}
	}
	if n < int64(len(b)) {
		return int(n), io.EOF
	}
	return int(n), nil
}

// change publishes a changed copy of the file's patch.
func (f patchedFile) change(edit func(*patch)) error {
	size, err := f.File.Size()
	if err != nil {
		return err
	}
	f.o.mu.Lock()
	defer f.o.mu.Unlock()
	p := patch{kept: size, size: size}
	if old := f.o.patches[f.name]; old != nil {
		p = *old
	}
	edit(&p)
	if p.kept != size || p.size != size || len(p.writes) > 0 || f.o.patches[f.name] != nil {
		f.o.patches[f.name] = &p
	}
	return nil
}

func (f patchedFile) WriteAt(b []byte, off int64) (int, error) {
	return f.WriteVec([][]byte{b}, off)
}

func (f patchedFile) WriteVec(bufs [][]byte, off int64) (int, error) {
	data := bytes.Join(bufs, nil)
	if len(data) == 0 {
		return 0, nil
	}
	err := f.change(func(p *patch) {
		p.writes = append(p.writes, patchWrite{off, data})
		p.size = max(p.size, off+int64(len(data)))
	})
	if err != nil {
		return 0, err
	}
	return len(data), nil
}

func (f patchedFile) Punch(off, size int64) error {
	return f.change(func(p *patch) {
		if zeros := min(size, p.size-off); zeros > 0 {
			p.writes = append(p.writes, patchWrite{off, make([]byte, zeros)})
		}
	})
}

func (f patchedFile) Truncate(size int64) error {
	return f.change(func(p *patch) {
		p.kept = min(p.kept, size)
		p.size = size
		p.writes = slices.Clone(p.writes)
		for i, w := range p.writes {
			p.writes[i].data = w.data[:min(max(size-w.off, 0), int64(len(w.data)))]
		}
	})
}

func (f patchedFile) Size() (int64, error) {
	if p := f.o.patchOf(f.name); p != nil {
		return p.size, nil
	}
	return f.File.Size()
}

// Fd gives none for a changed file, whose descriptor would show other bytes.
func (f patchedFile) Fd() (int, bool) {
	if f.o.patchOf(f.name) != nil {
		return 0, false
	}
	return f.File.Fd()
}
