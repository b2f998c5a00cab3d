package mountpath

import (
	"context"
	"crypto/rand"
	"encoding/binary"
	"errors"
	"io"
	"io/fs"
	"log/slog"
	"path"
	"slices"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/disk"
	"github.com/ais/ais/mountpath/space"
)

// patienceDefault is how long a mountpath may take to answer at the start.
const patienceDefault = 10 * time.Second

// Options opens a set of mountpaths.
type Options struct {
	FS      disk.FS
	Paths   []string // the directories, absolute; made if they do not exist. Those of the known set need not be named
	Record  string   // the target's own record, DIR/target.json; its directory must exist
	Cluster ais.ClusterID
	Target  ais.TargetID // whose the mountpaths must be; a new set becomes this target's. 0: whoever's, a new id
	Logger  *slog.Logger

	// Capacity are those of Paths, in their clean form, that join the capacity pool if they are new.
	Capacity []string

	// Space has the accounts of the process. Nil makes new ones.
	Space *space.Accounts

	// Expendable names a file in the data directory that is given up if a start finds no other space there.
	Expendable string

	// Private names a file in the data directory that Retired and Forget remove even from a disk whose objects they leave.
	Private string

	// AllowSharedFilesystem takes mountpaths that share a filesystem, as on a developer's machine.
	AllowSharedFilesystem bool

	// Lock takes a mountpath for this process alone: LockFile, or nil on a disk that nobody shares. An error says that
	// another process has it, unless it holds a syscall.Errno other than EWOULDBLOCK: then the disk does not work.
	Lock func(name string) (io.Closer, error)
	// NewID draws the ids of what is made; nil draws them from the system.
	NewID func() (uint64, error)
	// Patience is how long a mountpath may take to answer; 0 is 10 s.
	Patience time.Duration
}

func (o *Options) check() error {
	if len(o.Paths) == 0 {
		return ais.Errorf(ais.Invalid, "no mountpath given")
	}
	if o.Cluster == 0 {
		return ais.Errorf(ais.Invalid, "mountpaths cannot be opened before the cluster has an id")
	}
	o.Paths = slices.Clone(o.Paths)
	for i, p := range o.Paths {
		if !path.IsAbs(p) {
			return ais.Errorf(ais.Invalid, "mountpath %q: want an absolute path", p)
		}
		o.Paths[i] = path.Clean(p)
		if slices.Contains(o.Paths[:i], o.Paths[i]) {
			return ais.Errorf(ais.Invalid, "mountpath %s is given twice", o.Paths[i])
		}
	}
	if o.Space == nil {
		o.Space = new(space.Accounts)
	}
	if o.NewID == nil {
		o.NewID = randomID
	}
	if o.Patience == 0 {
		o.Patience = patienceDefault
	}
	return nil
}

// randomID draws an id that is not 0.
func randomID() (uint64, error) {
	var b [8]byte
	for {
		if _, err := rand.Read(b[:]); err != nil {
			return 0, ais.Errorf(ais.Internal, "generate an id: %w", err)
		}
		if id := binary.LittleEndian.Uint64(b[:]); id != 0 {
			return id, nil
		}
	}
}

// Open opens the mountpaths of a target: it takes their locks, finds out that they are the set that belongs here (see the
// package page for what it refuses), and makes the new boot epoch durable on each that is to serve. Members that are missing
// are in the Set, and do not serve. The Set is the caller's to Close.
func Open(ctx context.Context, o Options) (_ *Set, err error) {
	if err := o.check(); err != nil {
		return nil, err
	}
	op := &opening{Options: &o, locks: map[string]io.Closer{}}
	defer func() {
		if err != nil {
			err = errors.Join(err, letGoAll(op.locks))
		}
	}()
	record, found, err := op.findAll(ctx)
	if err != nil {
		return nil, err
	}
	files := newWriter(&o)
	files.stop = ctx.Done()
	defer func() { files.stop = nil }()
	for attempt := uint64(0); ; attempt++ {
		d, err := plan(&o, record, found, o.NewID)
		if err != nil {
			return nil, err
		}
		d.id.Revision = attempt
		useless, err := op.begin(ctx, files, d)
		switch {
		case err == nil:
			for _, note := range d.notes {
				o.Logger.Error("mountpath problem at startup", "err", note)
			}
			return newSet(ctx, op, files, d), nil
		case useless == nil || !d.served:
			return nil, err
		}
		useless.err = err // it was new: the others start without it
	}
}

// findAll reads target.json, and finds out what is at every path. A record that is damaged is one that is lost if there are
// mountpaths that know what it said.
func (op *opening) findAll(ctx context.Context) (*identity, []*finding, error) {
	record, damage := op.readRecord()
	if ais.IsKind(damage, ais.Invalid) || disk.IsShortage(damage) {
		return nil, nil, damage
	}
	found, err := op.lookAll(ctx, record)
	switch {
	case err != nil:
		return nil, nil, err
	case damage != nil && newest(nil, found) == nil:
		return nil, nil, damage
	case damage != nil:
		op.Logger.Error("the target's mountpath record is damaged", "err", damage)
	}
	for _, f := range found {
		if f.damaged {
			op.inferIdentity(ctx, f, record, found)
		}
	}
	return record, found, nil
}

// readRecord reads target.json: nil if there is none. An error of kind Invalid says that a newer ais wrote it.
func (op *opening) readRecord() (*identity, error) {
	b, err := op.FS.ReadFile(op.Record)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	if err != nil {
		return nil, ais.Errorf(ais.Unavailable, "read the target's record: %w", err)
	}
	id, err := decodeIdentity(b)
	if err != nil {
		return nil, ais.Errorf(ais.KindOf(err), "%s: %w", op.Record, err)
	}
	return id, nil
}

// begin makes a new life durable: the directories of new members, then the identities. Of an error it gives the new member
// that is the reason, if one is.
func (op *opening) begin(ctx context.Context, files *writer, d *decision) (useless *finding, err error) {
	var newborns, others []place
	for i, m := range d.members {
		if m.err != nil {
			continue
		}
		p := place{id: d.id.Mountpaths[i].ID, name: identityName(m.at.dir), device: m.at.device}
		if !m.newborn {
			op.salvage(ctx, m.at.dir)
			others = append(others, p)
			continue
		}
		if err := op.claim(ctx, m.at.dir); err != nil {
			return m.at, err
		}
		newborns = append(newborns, p)
	}
	failed, err := files.commit(d.id, len(newborns) > 0, newborns, others)
	if err != nil {
		for i, m := range d.members {
			if m.newborn && failed[d.id.Mountpaths[i].ID] != nil {
				return m.at, err
			}
		}
		return nil, err
	}
	if err := failed[0]; err != nil {
		return nil, err
	}
	if len(failed) == len(others) && len(newborns) == 0 {
		return nil, ais.Errorf(ais.Unavailable, "no mountpath of target %s can store its identity: %w", d.id.Target, firstOf(nil, failed))
	}
	for i := range d.members {
		if e := failed[d.id.Mountpaths[i].ID]; e != nil {
			d.members[i].err = e
		}
	}
	return nil, nil
}

// salvage frees what the last process had preallocated on a full mountpath, whose lock is held.
func (op *opening) salvage(ctx context.Context, dir string) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	failure, err := within(ctx, op.Patience, nil, func() error {
		account := space.New(op.FS, dataDir(dir))
		err := account.Salvage(ctx, path.Join(dataDir(dir), volumesBase), 100)
		if op.Expendable != "" && account.Starved() {
			_ = account.Absorb(path.Join(dataDir(dir), op.Expendable)) // it may not be there
		}
		return err
	})
	if err = errors.Join(failure, err); err != nil {
		op.Logger.Warn("cannot free preallocated space", "mountpath", dir, "err", err)
	}
}

// openAccount sets p.Space, once the filesystem is known.
func (s *Set) openAccount(p *Path) { p.Space = s.opt.Space.Open(p.FS, p.Data(), p.Filesystem()) }

// The names in a mountpath.
const (
	dataBase     = ".ais"
	identityBase = "identity"
	lockBase     = "lock"
	volumesBase  = "volumes"
)

func dataDir(dir string) string      { return path.Join(dir, dataBase) }
func identityName(dir string) string { return path.Join(dir, dataBase, identityBase) }
func lockName(dir string) string     { return path.Join(dir, dataBase, lockBase) }
