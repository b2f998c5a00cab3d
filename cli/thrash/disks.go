package thrash

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"time"

	"github.com/ais/ais"
	api "github.com/ais/ais/api/client"
	"github.com/ais/ais/internal/flow"
)

// disks takes a new disk of a node into use by command, has the oldest emptied and taken out, and then has one of
// the two go and the other stay.
func (s *scheduler) disks(load, whole context.Context, c chance, m *member) error {
	fresh := filepath.Join(m.dir, "disk"+strconv.FormatInt(s.now(), 36))
	if err := os.MkdirAll(fresh, 0o700); err != nil {
		return err
	}
	s.ledger.event("%s gets another disk, and its first is disabled for %v", m.name(), round(c.span))
	if err := s.disk(whole, m, api.AttachMountpath, fresh); err != nil {
		return err
	}
	_ = flow.Sleep(load, c.span/2)
	if err := s.disk(whole, m, api.DisableMountpath, m.mountpath()); err != nil {
		return err
	}
	_ = flow.Sleep(load, c.span)
	// Whatever has begun is ended: the node has a disk to which slots are dealt in any case.
	if err := s.disk(whole, m, api.EnableMountpath, m.mountpath()); err != nil {
		return err
	}
	if c.flavour < 70 || m.grown.Swap(true) {
		return s.disk(whole, m, api.DetachMountpath, fresh)
	}
	return nil
}

// diskMax is how long a node may take to do something about a disk.
const diskMax = 2 * time.Minute

// disk does something about a disk of a node, as often as needed: an answer may be lost, and nodes may be away.
func (s *scheduler) disk(ctx context.Context, m *member, verb api.MountpathVerb, path string) error {
	ctx, cancel := context.WithTimeout(ctx, diskMax)
	defer cancel()
	for {
		err := s.operate(ctx, func(c *api.Client) error {
			_, err := c.ChangeMountpath(ctx, s.fleet.idOf(m), verb, api.MountpathChange{Path: path})
			return err
		})
		if err == nil || verb == api.AttachMountpath && ais.IsKind(err, ais.Exists) || verb == api.DetachMountpath && ais.IsKind(err, ais.NotFound) {
			return nil
		}
		if flow.Sleep(ctx, askEvery) != nil {
			return fmt.Errorf("%s %s: %w", verb, path, err)
		}
	}
}

// otherDiskServes returns nil if a node has another disk in service. A node exits when it loses its last one.
func (s *scheduler) otherDiskServes(ctx context.Context, m *member, dir string) error {
	return s.operate(ctx, func(c *api.Client) error {
		disks, err := c.Mountpaths(ctx, s.fleet.idOf(m))
		if err == nil && !slices.ContainsFunc(disks, func(d api.Mountpath) bool { return d.Path != dir && d.State == "enabled" && d.Error == "" }) {
			err = errors.New("it has no other disk in service")
		}
		return err
	})
}

// unmount moves the directory of a disk away while it is in use, and back. Who has it open writes on to it; whatever is to
// be made there fails.
func (s *scheduler) unmount(load, whole context.Context, c chance, m *member) error {
	dir := m.disk(1)
	if err := s.otherDiskServes(load, m, dir); err != nil {
		return err
	}
	aside := dir + ".aside"
	s.ledger.event("a disk of %s is away for %v", m.name(), round(c.span))
	if err := os.Rename(dir, aside); err != nil {
		return err
	}
	_ = flow.Sleep(load, c.span)
	if _, err := os.Stat(dir); err == nil { // something was made in its place
		if err := os.Rename(dir, dir+".ghost"+strconv.FormatInt(s.now(), 36)); err != nil {
			return err
		}
	} else if !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	if err := os.Rename(aside, dir); err != nil {
		return err
	}
	return s.disk(whole, m, api.EnableMountpath, dir)
}
