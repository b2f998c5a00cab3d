package diskservice

import (
	"errors"
	"io/fs"
	"slices"
	"sync"
	"syscall"
	"time"

	"github.com/ais/ais"
	api "github.com/ais/ais/api/client"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/cmap/feature"
	"github.com/ais/ais/mountpath"
	"github.com/ais/ais/mountpath/health"
)

const (
	// A disk that was only absent returns by itself at most returnsMax times within returnsSpan.
	returnsMax  = 5
	returnsSpan = 24 * time.Hour
	// vanishesWithin is how long after a disk's failure its device may go, for that to count as the cause. The kernel fails
	// the requests of an unplugged disk first. Later it is an operator who pulls a faulty one.
	vanishesWithin = 15 * time.Second
)

// comebacks knows which lost disks were only absent. It ends with the process: a start enables every lost disk that it
// finds, and the others are absent.
type comebacks struct {
	mu     sync.Mutex
	byDisk map[ais.MountpathID]*comeback
}

// comeback is the history of one disk.
type comeback struct {
	device  string      // its name when it was last in service
	left    time.Time   // when it left service; zero while it serves
	absent  bool        // that was no fault of the disk
	well    bool        // health.Judge.Well
	returns []time.Time // when it last returned by itself

	wasReadOnly bool           // at some time since it left
	probe       *health.Result // the last one since it left, or nil
}

// sighting is how a disk stands at one moment.
type sighting struct {
	serves bool
	absent bool   // mountpath.Path.Absent
	device string // mountpath.Path.DeviceName
}

func sight(p *mountpath.Path) sighting {
	return sighting{serves: p.Err() == nil, absent: p.Absent(), device: p.DeviceName()}
}

func (c *comeback) see(now time.Time, s sighting) {
	if s.serves {
		*c = comeback{device: s.device, returns: c.returns}
		return
	}
	if c.left.IsZero() {
		c.left = now
		c.probe = nil // it may be from before the fault
	}
	vanished := c.device != "" && s.device == "" && now.Sub(c.left) <= vanishesWithin
	c.absent = c.absent || s.absent || vanished
}

// mayReturn reports whether the disk returns once it passes its probes.
func (c *comeback) mayReturn(now time.Time) bool {
	c.returns = slices.DeleteFunc(c.returns, func(t time.Time) bool { return now.Sub(t) >= returnsSpan })
	return c.absent && len(c.returns) < returnsMax
}

// countReturn notes that the checker enables the disk. The end of a pause does not count.
func (c *comeback) countReturn(now time.Time) {
	if c.absent {
		c.returns = append(c.returns, now)
	}
}

// describe adds to the report of a lost disk. An operator cures an absent disk or a read-only filesystem by mounting
// it, so such a disk is described by its last probe, and no longer by its first error.
func (c *comeback) describe(m *api.Mountpath) {
	m.Absent = c.absent
	m.Well = c.well
	c.wasReadOnly = c.wasReadOnly || m.ReadOnly()
	switch {
	case !c.wasReadOnly && !c.absent, c.probe == nil:
	case c.probe.Err == nil:
		m.Well = m.Mount == nil || !m.Mount.ReadOnly
	case !c.wasReadOnly:
	case errors.Is(c.probe.Err, syscall.EROFS) && m.ReadOnly(): // the first error says more
	default:
		m.Error = c.probe.Err.Error()
		m.Absent = m.Absent || m.Mount == nil && errors.Is(c.probe.Err, fs.ErrNotExist)
	}
}

// with runs f on the history of a disk.
func (cs *comebacks) with(id ais.MountpathID, f func(*comeback)) {
	cs.mu.Lock()
	defer cs.mu.Unlock()
	if cs.byDisk == nil {
		cs.byDisk = map[ais.MountpathID]*comeback{}
	}
	if cs.byDisk[id] == nil {
		cs.byDisk[id] = &comeback{}
	}
	f(cs.byDisk[id])
}

// followComeback notes how a disk stands, and reports whether it is to return because it was only absent.
func (s *Service) followComeback(p *mountpath.Path) (returns bool) {
	seen := sight(p)
	s.comebacks.with(p.ID, func(c *comeback) {
		c.see(time.Now(), seen)
		returns = c.mayReturn(time.Now())
	})
	return returns && s.State.View().Level() >= feature.ReturningDisks
}

// reportComeback adds what will become of a lost disk to its report.
func (s *Service) reportComeback(p *mountpath.Path, m *api.Mountpath) {
	returns := s.followComeback(p) || s.State.Config().Get(control.MountpathAutoEnable).Bool()
	failed := m.State == api.StateLost && !m.Paused
	m.Returns = failed && returns
	s.comebacks.with(p.ID, func(c *comeback) {
		if failed {
			c.describe(m)
		}
	})
	if at, ok := s.adopted.Load(p.Dir); ok {
		m.Adopted = m.State == api.StateEnabled && time.Since(at.(time.Time)) < adoptedFor
	}
	if why, ok := s.blanks.Load(p); ok && failed {
		m.Unadopted = why.(string)
	}
}
