package volume

import (
	"errors"
	"hash/crc32"
	"io"
	"io/fs"
	"path"
	"sync"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/disk"
	"github.com/ais/ais/mountpath/space"
)

// spool collects the extents of uploads that find no free buffer, so that no upload waits for another one's client.
// It is one unlinked file, never synced, with a region of ais.ExtentMax bytes for each such upload.
type spool struct {
	mu      sync.Mutex
	file    disk.File // nil while no region is in use
	regions int
	free    []int64 // offsets of regions
}

// spooled is one extent in the spool. It reads as the part of the body that it holds.
type spooled struct {
	s          *Store
	file       disk.File
	off        int64
	size, read int
	sum, check uint32 // of the bytes written, and of those read back
	end        error  // io.EOF if the body ends with this extent
}

// spoolExtent receives one extent. piece is full of its first bytes, and is reused for the rest.
func (s *Store) spoolExtent(body io.Reader, piece []byte) (*spooled, error) {
	x, err := s.spoolRegion()
	if err != nil {
		return nil, s.diskError(err)
	}
	for err = x.write(piece); err == nil && x.end == nil && x.size < ais.ExtentMax; {
		var n int
		if n, x.end = fillPiece(body, piece); x.end != nil && x.end != io.EOF {
			err = x.end
		} else if n > 0 {
			err = x.write(piece[:n])
		}
	}
	if err != nil {
		x.release()
		return nil, err
	}
	return x, nil
}

func (s *Store) spoolRegion() (*spooled, error) {
	p := &s.spool
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.file == nil {
		name := path.Join(s.opt.Dir, "spool")
		if err := s.opt.FS.Remove(name); err != nil && !errors.Is(err, fs.ErrNotExist) { // left by a crash
			return nil, err
		}
		file, err := s.opt.FS.OpenFile(name, disk.Create)
		if err != nil {
			return nil, err
		}
		if err := s.opt.FS.Remove(name); err != nil {
			return nil, errors.Join(err, file.Close())
		}
		p.file = file
	}
	x := &spooled{s: s, file: p.file, off: int64(p.regions) * ais.ExtentMax}
	if last := len(p.free) - 1; last >= 0 {
		x.off, p.free = p.free[last], p.free[:last]
	} else {
		p.regions++
	}
	return x, nil
}

func (x *spooled) write(p []byte) error {
	room, err := x.s.space.admit(space.Client, int64(len(p)))
	if err != nil {
		return err
	}
	defer room.Release()
	if _, err := x.file.WriteAt(p, x.off+int64(x.size)); err != nil {
		return x.s.diskError(err)
	}
	x.size, x.sum = x.size+len(p), crc32.Update(x.sum, crc32.IEEETable, p)
	return nil
}

// Read returns an error instead of the last bytes if the disk has changed any.
func (x *spooled) Read(p []byte) (int, error) {
	p = p[:min(len(p), x.size-x.read)]
	if n, err := x.file.ReadAt(p, x.off+int64(x.read)); n < len(p) {
		return 0, ais.Errorf(ais.Unavailable, "mountpath %s: read a spooled upload: %w", x.s.opt.Mountpath, err)
	}
	x.read, x.check = x.read+len(p), crc32.Update(x.check, crc32.IEEETable, p)
	switch {
	case x.read < x.size:
		return len(p), nil
	case x.check != x.sum:
		return 0, ais.Errorf(ais.Unavailable, "mountpath %s: a spooled upload does not match its checksum", x.s.opt.Mountpath)
	}
	return len(p), x.end
}

func (x *spooled) release() {
	_ = x.file.Punch(x.off, ais.ExtentMax) // saves the writeback; closing the file frees the space in any case
	p := &x.s.spool
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.free = append(p.free, x.off); len(p.free) == p.regions {
		_ = p.file.Close() // its content is not needed
		p.file, p.regions, p.free = nil, 0, nil
	}
}
