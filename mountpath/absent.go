package mountpath

import (
	"context"
	"errors"
	"io"
	"io/fs"
	"log/slog"
	"slices"
	"syscall"

	"github.com/ais/ais/internal/disk"
)

// absentError says that a disk is not at its place. It says nothing against the disk.
type absentError struct{ error }

func (e absentError) Unwrap() error { return e.error }

// Absent reports whether the mountpath has left service because its disk was not mounted or its device was gone.
func (p *Path) Absent() bool {
	err := p.Err()
	_, marked := errors.AsType[absentError](err)
	return marked || errors.Is(err, fs.ErrNotExist) || errors.Is(err, syscall.ENODEV) || errors.Is(err, syscall.ENXIO)
}

// DeviceName returns the name of the block device on which the mountpath was opened, or "" if the kernel has none now.
func (p *Path) DeviceName() string { return disk.DeviceName(p.probeFS, p.device.Load()) }

// Mount returns the mount of the device on which the mountpath was opened, if that is still mounted there.
func (p *Path) Mount() (disk.Mount, bool) { return disk.MountOf(p.probeFS, p.Dir, p.device.Load()) }

// noteAbsence tells a member that was not found because it is absent from one whose place has a fault.
func (m *decidedMember) noteAbsence(r memberRecord, found []*finding) {
	if i := slices.IndexFunc(found, func(f *finding) bool { return f.dir == r.Path && f.err != nil }); i >= 0 {
		m.faulty = found[i]
		return
	}
	m.err = absentError{m.err}
}

// Attendance says which members of a set are there.
type Attendance struct {
	Owner
	Present, Absent []Listed
}

// Attend looks for the members of a set as Open does, but takes no lock and changes nothing. If o.Cluster is 0, the set is
// that of the newest identity. The result is zero if there is no set yet.
func Attend(ctx context.Context, o Options) (Attendance, error) {
	cluster := o.Cluster
	o.Lock = nil
	o.Cluster = 1
	o.Logger = slog.New(slog.DiscardHandler) // Open reports the same
	if err := o.check(); err != nil {
		return Attendance{}, err
	}
	op := &opening{Options: &o, locks: map[string]io.Closer{}}
	record, found, err := op.findAll(ctx)
	if err != nil {
		return Attendance{}, err
	}
	found = slices.DeleteFunc(found, func(f *finding) bool { return cluster != 0 && !f.of(cluster, o.Target) })
	set := newest(record, found)
	if set == nil {
		return Attendance{}, nil
	}
	a := Attendance{Owner: Owner{Cluster: set.Cluster, Target: set.Target, Epoch: set.Epoch}}
	for _, m := range set.Mountpaths {
		if f := findingOf(found, m.ID); f != nil {
			a.Present = append(a.Present, Listed{ID: m.ID, Dir: f.dir, State: m.State})
		} else {
			a.Absent = append(a.Absent, Listed{ID: m.ID, Dir: m.Path, State: m.State})
		}
	}
	return a, nil
}

// Data is the directory that has the mountpath's files.
func (l Listed) Data() string { return dataDir(l.Dir) }
