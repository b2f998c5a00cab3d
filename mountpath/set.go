package mountpath

import (
	"context"
	"io"
	"slices"
	"sync"
	"sync/atomic"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/disk"
	"github.com/ais/ais/mountpath/space"
)

// Set is the mountpaths of a target. It is safe for concurrent use: changes (change.go, leave.go) come one after the other,
// each durable before it counts, and readers see the Arrangement that was newest when they looked.
type Set struct {
	opt     Options
	cluster ais.ClusterID
	target  ais.TargetID
	now     atomic.Pointer[Arrangement]

	supervised atomic.Bool // see Supervise
	shares     atomic.Pointer[Shares]

	changing sync.Mutex           // one change at a time; guards what follows
	id       identity             // as it is on disk
	files    *writer              // of the identities
	broken   error                // no file took the last change: nobody knows what the next start would find
	losses   int                  // calls of Lose
	locks    map[string]io.Closer // by directory: of those that serve, and of one that is being wiped
}

// Path is one mountpath of the set.
type Path struct {
	ID     ais.MountpathID
	Dir    string  // the directory as it was given; of a missing one, where it was seen last
	Weight uint32  // its share of the slots against the others'
	FS     disk.FS // counts in Traffic
	// Space is the account from which every writer of the mountpath reserves.
	Space *space.Account
	// Traffic is what is done on it, since it was opened last.
	Traffic disk.Traffic

	filesystem disk.Filesystem   // set before the path is published
	buffered   bool              // likewise
	calls      *disk.Abandonable // below FS
	probeFS    disk.FS           // works after Abandon too, and is not counted: a probe is no use of the disk

	size   atomic.Int64 // of the filesystem in bytes, at the last Set.Usage; 0 before
	device atomic.Uint64
	state  atomic.Uint32
	pool   atomic.Uint32
	fault  atomic.Pointer[fault]
	failed chan struct{} // closed once fault is set
	slow   atomic.Bool
}

type fault struct{ err error }

// newSet is the set that was decided on. It takes over the locks of those that serve.
func newSet(ctx context.Context, op *opening, files *writer, d *decision) *Set {
	s := &Set{opt: *op.Options, cluster: d.id.Cluster, target: d.id.Target, id: d.id, files: files, locks: map[string]io.Closer{}}
	var paths []*Path
	for i, m := range d.members {
		p := s.newPath(&d.id.Mountpaths[i])
		if m.at != nil {
			p.device.Store(m.at.device)
			p.filesystem = m.at.filesystem
		}
		if m.faulty != nil {
			p.device.Store(m.faulty.device) // for Mount
		}
		if m.err == nil {
			s.tryDirect(ctx, p)
		}
		s.openAccount(p)
		if m.err != nil {
			p.Disable(m.err)
			s.opt.Logger.Error("mountpath is unavailable", "mountpath", p.Dir, "id", p.ID, "err", m.err)
		} else {
			s.locks[p.Dir] = op.locks[p.Dir]
			delete(op.locks, p.Dir)
		}
		paths = append(paths, p)
	}
	unlockUnused(ctx, op.locks)
	s.arrange(paths)
	s.warnOfSharing()
	s.warnOfPools()
	return s
}

func (s *Set) newPath(r *memberRecord) *Path {
	p := &Path{ID: r.ID, Dir: r.Path, Weight: r.Weight, failed: make(chan struct{})}
	p.calls = disk.NewAbandonable(s.opt.FS, p.Traffic.Note)
	p.FS = disk.Watch(p.calls, &p.Traffic)
	p.probeFS = s.opt.FS
	return p
}

// arrange makes what the identity says the newest arrangement. s.changing is held, but by newSet.
func (s *Set) arrange(paths []*Path) {
	before := s.now.Load()
	if before == nil {
		before = &Arrangement{Aim: newLayout(nil)}
	}
	made := []*Layout{before.Aim}
	for _, e := range before.Earlier {
		made = append(made, e.Layout)
	}
	a := &Arrangement{Epoch: s.id.Epoch, Paths: paths, losses: s.losses, Aim: s.layout(s.id.enabled(), readPins(s.id.Pins), &made)}
	if a.Aim != before.Aim { // an aim that comes again is another: what was copied for the first may be old
		aim := *a.Aim
		a.Aim = &aim
	}
	a.states = make(map[ais.MountpathID]State, len(paths))
	for i := range s.id.Mountpaths {
		r := &s.id.Mountpaths[i]
		a.states[r.ID] = r.State
		if p := a.Path(r.ID); p != before.Path(r.ID) { // nobody sees it yet
			p.follow(r)
		}
		if r.Returning && r.State.Readable() {
			a.Returning = append(a.Returning, r.ID)
		}
		if len(r.Held) == 0 {
			continue
		}
		slots, err := ais.ReadSlotSet(r.Held)
		if err != nil {
			panic(err) // check has read it
		}
		since := r.Since
		if since == 0 {
			since = ^ais.MapVersion(0)
		}
		a.Missed = append(a.Missed, Missed{Mountpath: r.ID, Slots: slots, Since: since})
	}
	for _, l := range s.id.lyings() {
		a.Earlier = append(a.Earlier, Earlier{Layout: s.layout(l.members, l.pins, &made), Slots: l.slots})
	}
	a.Forgotten, _ = s.id.forgotten() // check has read them
	a.Pooled = s.id.pooled()
	s.now.Store(a)

	// Afterwards, so that whoever sees a mountpath as lost also finds the slots that went with it.
	for i := range s.id.Mountpaths {
		r := &s.id.Mountpaths[i]
		a.Path(r.ID).follow(r)
	}
}

// follow makes a path show what the identity says of it.
func (p *Path) follow(r *memberRecord) {
	p.state.Store(uint32(r.State))
	p.pool.Store(uint32(r.Pool))
}

// layout gives the layout among some members, one that was made before if there is.
func (s *Set) layout(ids []ais.MountpathID, p pins, made *[]*Layout) *Layout {
	p = p.of(ids, nil)
	for _, l := range *made {
		if !slices.Equal(l.Members, ids) {
			continue
		}
		if l.pins.differences(p).Count() > 0 {
			return l.with(p)
		}
		return l
	}
	var members []memberRecord
	for _, id := range ids {
		members = append(members, *s.id.member(id))
	}
	l := newLayout(members).with(p)
	*made = append(*made, l)
	return l
}

// Cluster is the cluster that the mountpaths belong to.
func (s *Set) Cluster() ais.ClusterID { return s.cluster }

// Target is the target that the mountpaths belong to.
func (s *Set) Target() ais.TargetID { return s.target }

// Epoch is that of the target's life: a start, or the loss of a mountpath, begins a new one.
func (s *Set) Epoch() ais.Epoch { return s.Arrangement().Epoch }

// Arrangement is where slots lie now.
func (s *Set) Arrangement() *Arrangement { return s.now.Load() }

// Paths is all mountpaths of the set, those that do not serve too.
func (s *Set) Paths() []*Path { return s.Arrangement().Paths }

// Detached reports whether a command has taken the mountpath at dir out of the set, and none has attached it since.
func (s *Set) Detached(dir string) bool {
	s.changing.Lock()
	defer s.changing.Unlock()
	return slices.Contains(s.id.Detached, dir)
}

// Close gives the locks back. The stores on the mountpaths must be closed before.
func (s *Set) Close() error {
	s.changing.Lock()
	defer s.changing.Unlock()
	locks := s.locks
	s.locks = nil
	s.broken = ais.Errorf(ais.Unavailable, "the mountpaths are closed")
	return letGoAll(locks)
}

// Data is the directory of everything that ais keeps on the mountpath, <dir>/.ais.
func (p *Path) Data() string { return dataDir(p.Dir) }

// IdentityFile is the name of the file that identifies the mountpath.
func (p *Path) IdentityFile() string { return identityName(p.Dir) }

// State is what the mountpath is there for. A decision that also rests on an Arrangement must use its StateOf.
func (p *Path) State() State { return State(p.state.Load()) }

// Err says why the mountpath does not serve; nil if it does. It is of kind Unavailable.
func (p *Path) Err() error {
	if f := p.fault.Load(); f != nil {
		return f.err
	}
	return nil
}

// Disable takes the mountpath out of service. The first reason stays.
func (p *Path) Disable(reason error) {
	first := p.fault.CompareAndSwap(nil, &fault{err: ais.Errorf(ais.Unavailable, "mountpath %s is out of service: %w", p.Dir, reason)})
	if first && p.failed != nil {
		close(p.failed)
	}
}

// PathUsage is the space of the filesystem under a mountpath.
type PathUsage struct {
	disk.Usage
	// Sharing is the number of mountpaths of the set on this filesystem, this one included: they share
	// one reserve.
	Sharing int
	Err     error // why there are no figures
}

// Usage asks for the space of every mountpath, in the order of paths. A mountpath that does not serve
// is not asked. The calls may hang with the disk: ctx ends the wait.
func (s *Set) Usage(ctx context.Context, paths []*Path) []PathUsage {
	all := make([]PathUsage, len(paths))
	for i, p := range paths {
		u := &all[i]
		if u.Err = p.Err(); u.Err != nil {
			continue
		}
		u.Sharing = sharing(paths, p)
		type answer struct {
			usage disk.Usage
			err   error
		}
		a, err := within(ctx, s.opt.Patience, nil, func() answer {
			usage, err := p.FS.Usage(p.Dir)
			return answer{usage, err}
		})
		if err == nil {
			err = a.err
		}
		if err != nil {
			u.Err = ais.Errorf(ais.Unavailable, "mountpath %s: %w", p.Dir, err)
			continue
		}
		u.Usage = a.usage
	}
	addPoolUsage(paths, all)
	for i, p := range paths {
		if all[i].Err == nil {
			p.size.Store(all[i].Total)
		}
	}
	return all
}

// sharing counts the serving mountpaths on p's filesystem.
func sharing(paths []*Path, p *Path) int {
	n := 0
	for _, q := range paths {
		if q.Err() == nil && q.filesystem == p.filesystem {
			n++
		}
	}
	return n
}
