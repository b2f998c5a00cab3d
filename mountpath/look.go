package mountpath

import (
	"context"
	"errors"
	"io"
	"io/fs"
	"path"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/disk"
)

// opening is what is done to find out what is at some paths. Its locks are of directories.
type opening struct {
	*Options
	locks map[string]io.Closer
}

// lookAll finds out what is at every path that was named, and where members of the set were seen last.
func (op *opening) lookAll(ctx context.Context, record *identity) ([]*finding, error) {
	var found []*finding
	looked := map[string]bool{}
	look := func(dir string, named bool) error {
		looked[dir] = true
		f, err := op.look(ctx, dir)
		if err == nil {
			f.named = named
			found = append(found, f)
		}
		return err
	}
	for _, dir := range op.Paths {
		if err := look(dir, true); err != nil {
			return nil, err
		}
	}
	for {
		dir := ""
		if set := newest(record, found); set != nil { // each look may teach of more
			for i := range set.Mountpaths {
				m := &set.Mountpaths[i]
				if !looked[m.Path] {
					m.Path = op.ownPlace(ctx, *m)
				}
				if !looked[m.Path] {
					dir = m.Path
					if twin := findingOf(found, m.ID); twin != nil {
						looked[dir], dir = true, ""
						if err := op.checkCopy(ctx, twin, m.Path); err != nil {
							return nil, err
						}
						continue
					}
					break
				}
			}
		}
		if dir == "" {
			return found, nil
		}
		if err := look(dir, false); err != nil {
			return nil, err
		}
	}
}

// findingOf is where a member was found; nil if it was not.
func findingOf(found []*finding, id ais.MountpathID) *finding {
	for _, f := range found {
		if f.identity != nil && f.identity.Mountpath == id {
			return f
		}
	}
	return nil
}

// checkCopy refuses a member of which there is a newer one where it was seen last: what was named is an old copy of it.
// One as new is the same disk by two names.
func (op *opening) checkCopy(ctx context.Context, f *finding, dir string) error {
	there, err := within(ctx, op.Patience, nil, func() *finding { return op.examine(dir) })
	if ctx.Err() != nil {
		return err
	}
	if err != nil || there.identity == nil || there.identity.Mountpath != f.identity.Mountpath || !there.identity.newer(f.identity) {
		return nil
	}
	return ais.Errorf(ais.Invalid, "mountpath %s at %s is an old copy: a newer one is at %s", f.identity.Mountpath, f.dir, dir)
}

// look locks a mountpath if ais has been there, and finds out what there is. What cannot be read is part of the answer, and
// so is a lock that another process holds.
func (op *opening) look(ctx context.Context, dir string) (*finding, error) {
	type answer struct {
		*finding
		lock io.Closer
	}
	a, err := within(ctx, op.Patience, func(late answer) { letGo(late.lock) }, func() answer {
		if _, err := op.FS.Stat(dataDir(dir)); errors.Is(err, fs.ErrNotExist) {
			return answer{finding: op.examine(dir)}
		}
		f, lock, err := op.lockAndExamine(dir)
		switch {
		case lock != nil || errors.Is(err, fs.ErrNotExist):
		case isFault(err):
			f.identity, f.err = nil, ais.Errorf(ais.Unavailable, "mountpath %s: %w", dir, err)
		default:
			f.held = err
		}
		return answer{f, lock}
	})
	switch {
	case err == nil:
	case ctx.Err() != nil:
		return nil, err
	default:
		return &finding{dir: dir, err: ais.Errorf(ais.Unavailable, "mountpath %s: %w", dir, err)}, nil
	}
	if a.lock != nil {
		op.locks[dir] = a.lock
	}
	if disk.IsShortage(a.err) {
		return nil, a.err // it says nothing about the disk
	}
	return a.finding, nil
}

// A lock that is held is tried again. A look that was given up on a hung disk may hold it until just after the disk returns.
const (
	lockTries = 10
	lockPause = 50 * time.Millisecond
)

// lockAndExamine takes the lock of a mountpath, and reads what is there. The error is that of the lock.
func (op *opening) lockAndExamine(dir string) (*finding, io.Closer, error) {
	if op.Lock == nil {
		return op.examine(dir), unlocked{}, nil
	}
	for try := 1; ; try++ {
		lock, err := op.Lock(lockName(dir))
		f := op.examine(dir) // at each try, so that none is used up while the disk hangs
		if err == nil || isFault(err) || try == lockTries {
			return f, lock, err
		}
		<-time.After(lockPause)
	}
}

// unlocked is the lock of a directory on a disk that nobody shares.
type unlocked struct{}

func (unlocked) Close() error { return nil }

// isFault reports whether a lock could not be taken because of the disk, and not because somebody has it.
func isFault(err error) bool {
	var errno syscall.Errno
	return errors.As(err, &errno) && errno != syscall.EWOULDBLOCK
}

func letGo(lock io.Closer) {
	if lock != nil {
		_ = lock.Close() // nothing was written under it
	}
}

// letGoAll gives locks back.
func letGoAll(locks map[string]io.Closer) error {
	var errs []error
	for _, l := range locks {
		errs = append(errs, l.Close())
	}
	return errors.Join(errs...)
}

// examine reads what is at a path. It changes nothing.
func (op *opening) examine(dir string) *finding {
	f := &finding{dir: dir}
	if err := op.read(f); err != nil {
		kind := ais.Unavailable
		if k := ais.KindOf(err); k != ais.Internal {
			kind = k
		}
		f.identity, f.err = nil, ais.Errorf(kind, "mountpath %s: %w", dir, err)
	}
	return f
}

func (op *opening) read(f *finding) error {
	u, err := usageOf(op.FS, f.dir)
	if err != nil {
		return err
	}
	f.device, f.weight = u.DeviceID, weightOf(u.Total)
	if f.filesystem, err = filesystemOf(op.FS, f.dir); err != nil {
		return err
	}
	names, err := op.FS.List(dataDir(f.dir))
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	if err != nil {
		return err
	}
	if slices.Contains(names, volumesBase) {
		volumes, err := op.FS.List(path.Join(dataDir(f.dir), volumesBase))
		if err != nil {
			return err
		}
		f.volumes = len(volumes) > 0
		f.written = lastEpoch(volumes)
	}
	if !slices.Contains(names, identityBase) {
		return nil
	}
	b, err := op.FS.ReadFile(identityName(f.dir))
	if err == nil {
		f.identity, err = decodeIdentity(b)
	}
	f.damaged = isDamage(err)
	if err == nil && f.identity.Mountpath == 0 {
		err = ais.Errorf(ais.Corrupt, "identity names no mountpath")
	}
	return err
}

// usageOf is the space of the filesystem on which dir lies, or would lie if it were made.
func usageOf(fsys disk.FS, dir string) (disk.Usage, error) {
	u, err := fsys.Usage(dir)
	if errors.Is(err, fs.ErrNotExist) && dir != path.Dir(dir) {
		return usageOf(fsys, path.Dir(dir))
	}
	return u, err
}

// weightOf is the weight of a new member: the size of its filesystem in GiB.
func weightOf(sizeBytes int64) uint32 {
	return uint32(min(max(sizeBytes>>30, 1), 1<<31))
}

// claim makes the directory of a new member and takes its lock, unless look has taken it. Another process may have come
// first: then there is something now.
func (op *opening) claim(ctx context.Context, dir string) error {
	type answer struct {
		lock io.Closer
		err  error
	}
	locked := op.locks[dir] != nil
	a, err := within(ctx, op.Patience, func(late answer) { letGo(late.lock) }, func() answer {
		err := makeDir(op.FS, dataDir(dir))
		if err != nil || locked {
			return answer{err: err}
		}
		f, lock, err := op.lockAndExamine(dir)
		if err != nil {
			return answer{err: err}
		}
		if f.err != nil || f.identity != nil || f.volumes {
			letGo(lock)
			return answer{err: ais.Errorf(ais.Unavailable, "another process is creating a mountpath here")}
		}
		return answer{lock: lock}
	})
	if err == nil {
		err = a.err
	}
	if err != nil {
		return ais.Errorf(ais.Unavailable, "mountpath %s: %w", dir, err)
	}
	if a.lock != nil {
		op.locks[dir] = a.lock
	}
	return nil
}

// makeDir makes a directory and those above it that do not exist, durably. One that exists may be of a process that was killed
// before it had synced it: then all below would be gone after a power loss. So all are synced, as far as that is allowed.
func makeDir(fsys disk.FS, dir string) error {
	parent := path.Dir(dir)
	if parent == dir {
		return nil
	}
	if err := makeDir(fsys, parent); err != nil {
		return err
	}
	_, err := fsys.Stat(dir)
	made := errors.Is(err, fs.ErrNotExist)
	if made {
		err = fsys.MkdirAll(dir)
	}
	if err != nil {
		return err
	}
	if err := fsys.SyncDir(parent); err != nil && made {
		return err
	}
	return nil
}

// within runs do in a goroutine of its own and waits for it no longer than patience. If do hangs, as
// calls on a dead disk may, the goroutine stays until the kernel lets go of it, and its answer goes to late
// (nil: nowhere).
func within[T any](ctx context.Context, patience time.Duration, late func(T), do func() T) (T, error) {
	done, gone := make(chan T), make(chan struct{})
	defer close(gone)
	go func() {
		v := do()
		select {
		case done <- v:
		case <-gone:
			if late != nil {
				late(v)
			}
		}
	}()
	timer := time.NewTimer(patience)
	defer timer.Stop()
	var none T
	select {
	case v := <-done:
		return v, nil
	case <-timer.C:
		return none, errSlow
	case <-ctx.Done():
		return none, context.Cause(ctx)
	}
}

// lastEpoch returns the highest boot epoch in the names of a directory of volumes.
func lastEpoch(names []string) (last ais.Epoch) {
	for _, name := range names {
		digits, _, _ := strings.Cut(name, ".")
		if id, err := strconv.ParseUint(digits, 16, 64); err == nil && len(digits) == 16 {
			last = max(last, ais.VolumeID(id).Epoch())
		}
	}
	return last
}
