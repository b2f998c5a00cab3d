package mountpath

import (
	"context"
	"slices"

	"github.com/ais/ais"
)

// Pool says what a mountpath stores.
type Pool uint8

const (
	// Main holds slots. It also holds shards, unless the target has a capacity pool.
	Main Pool = iota
	// Capacity holds shards. It holds slots only while no main mountpath is enabled.
	Capacity
)

func (p Pool) String() string {
	if p == Capacity {
		return "capacity"
	}
	return "main"
}

// MarshalText returns the name.
func (p Pool) MarshalText() ([]byte, error) { return []byte(p.String()), nil }

// UnmarshalText reads a name.
func (p *Pool) UnmarshalText(name []byte) error {
	for _, known := range []Pool{Main, Capacity} {
		if string(name) == known.String() {
			*p = known
			return nil
		}
	}
	return ais.Errorf(ais.Invalid, "unknown pool %.40q: use main or capacity", name)
}

// Pool returns the pool of the mountpath.
func (p *Path) Pool() Pool { return Pool(p.pool.Load()) }

// aimAmong returns the members to which slots are assigned: the enabled ones of the main pool, or else those of the
// capacity pool. A target that has lost its last main mountpath therefore stays a member of the cluster, and keeps its shards.
func aimAmong(members []memberRecord) []ais.MountpathID {
	byPool := map[Pool][]ais.MountpathID{}
	for _, m := range members {
		if m.State == Enabled {
			byPool[m.Pool] = append(byPool[m.Pool], m.ID)
		}
	}
	if len(byPool[Main]) > 0 {
		return byPool[Main]
	}
	return byPool[Capacity]
}

// pooled is Arrangement.Pooled. A lost disk counts, because its shards would fill the smaller main pool.
func (id *identity) pooled() bool {
	return slices.ContainsFunc(id.Mountpaths, func(m memberRecord) bool {
		return m.Pool == Capacity && (m.State == Enabled || m.State == Lost)
	})
}

// TakesSlots reports whether slots are assigned to a mountpath.
func (a *Arrangement) TakesSlots(p *Path) bool { return slices.Contains(a.Aim.Members, p.ID) }

// ClosedToShards reports whether a mountpath leaves shards to the capacity pool.
func (a *Arrangement) ClosedToShards(p *Path) bool { return a.Pooled && p.Pool() == Main }

// SetPool puts an enabled mountpath into a pool. Slots then move as after any change of the set.
func (s *Set) SetPool(_ context.Context, id ais.MountpathID, pool Pool) error {
	s.changing.Lock()
	defer s.changing.Unlock()
	r, err := s.id.known(id)
	if err != nil || r.Pool == pool {
		return err
	}
	if r.State != Enabled {
		return ais.Errorf(ais.Precondition, "mountpath %s is %s: enable it before you change its pool", r.Path, r.State)
	}
	before := s.id.enabled()
	if pool == Capacity && len(before) == 1 {
		return ais.Errorf(ais.Precondition, "%s is the last mountpath of the main pool: attach another one first", r.Path)
	}
	return s.change(nil, func(next *identity) error {
		next.member(id).Pool = pool
		next.aimed(before)
		return nil
	})
}

// poolFor returns the pool that the start names for a directory.
func (o *Options) poolFor(dir string) Pool {
	if slices.Contains(o.Capacity, dir) {
		return Capacity
	}
	return Main
}

// warnOfPools names the members that the start lists for another pool. The recorded pool counts, or a restart would
// undo SetPool.
func (s *Set) warnOfPools() {
	for _, p := range s.Paths() {
		if slices.Contains(s.opt.Paths, p.Dir) && s.opt.poolFor(p.Dir) != p.Pool() {
			s.opt.Logger.Warn("a mountpath stays in its pool, although the node's settings list it for the other one: "+
				"correct the settings, or run 'ais storage mountpath pool'", "mountpath", p.Dir, "pool", p.Pool())
		}
	}
}
