package diskservice

import (
	"context"

	"github.com/ais/ais"
	api "github.com/ais/ais/api/client"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/mountpath"
	"github.com/ais/ais/mountpath/space"
	"github.com/ais/ais/target"
)

func poolNamed(name string) (pool mountpath.Pool, err error) {
	err = pool.UnmarshalText([]byte(name))
	return pool, err
}

func (s *Service) setPool(ctx context.Context, t *target.Target, p *mountpath.Path, c api.MountpathChange) error {
	pool, err := poolNamed(c.Pool)
	if err != nil {
		return err
	}
	if pool == mountpath.Capacity && p.Pool() == mountpath.Main && p.State() == mountpath.Enabled && !c.Force {
		if err := mainPoolWithout(t, p).check(s.State.View(), p.Dir); err != nil {
			return err
		}
	}
	return t.Disks().SetPool(ctx, p.ID, pool)
}

// mainPool is what would be left of a node's main pool.
type mainPool struct {
	disks    int
	room     int64 // bytes that clients could fill
	arriving int64 // bytes of the slots on the other disks
}

func mainPoolWithout(t *target.Target, leaving *mountpath.Path) (left mainPool) {
	rooms := map[string]int64{} // by filesystem
	for _, st := range t.Disks().BriefStatus() {
		p := st.Path
		switch {
		case st.Err != nil:
		case p != leaving && p.Pool() == mountpath.Main && p.State() == mountpath.Enabled:
			left.disks++
			rooms[p.Filesystem()] = p.Space.Room(space.Client)
		default:
			left.arriving += st.Stats.Live + st.Stats.Index
		}
	}
	for _, room := range rooms {
		left.room += room
	}
	return left
}

// check refuses a main pool that is too small for the node's replicas. The set itself refuses an empty one.
func (m mainPool) check(view *control.View, dir string) error {
	if m.disks == 0 {
		return nil
	}
	targets := max(len(view.Map().Members()), 1)
	for _, b := range view.Buckets() {
		needs := (view.Copies(b) + targets - 1) / targets
		if m.disks < needs {
			return ais.Errorf(ais.Precondition, "bucket %q (%s) needs %d main mountpaths on this node, and without %s it would survive fewer disk failures: "+
				"attach another main mountpath first, or use --force", b.Name, view.Policy(b), needs, dir)
		}
	}
	if m.arriving > m.room {
		return ais.Errorf(ais.Precondition, "without %s, the main pool of this node must take %s of replicas and indexes, and has room for %s: "+
			"erasure-code more buckets or attach another main mountpath first, or use --force", dir, control.FormatSize(m.arriving), control.FormatSize(m.room))
	}
	return nil
}
