package diskservice

import (
	"cmp"
	"context"
	"errors"
	"io/fs"
	"path"
	"slices"

	"github.com/ais/ais"
	api "github.com/ais/ais/api/client"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/internal/disk"
	"github.com/ais/ais/mountpath"
	"github.com/ais/ais/proxy/clusterspace"
	"github.com/ais/ais/proxy/clusterstatus"
	"github.com/ais/ais/target"
)

func (s *Service) attach(ctx context.Context, t *target.Target, c api.MountpathChange) error {
	c.Pool = cmp.Or(c.Pool, api.PoolMain)
	pool, err := poolNamed(c.Pool)
	if err != nil {
		return err
	}
	if c.MustExist {
		if _, err := s.Machine.FS.Stat(c.Path); errors.Is(err, fs.ErrNotExist) {
			return ais.Errorf(ais.Invalid, "%s does not exist on the node: mount the disk there, or create the directory on it", c.Path)
		}
	}
	_, unknown := s.mountpathNamed(c.Path)
	if !c.Force && unknown != nil && path.IsAbs(c.Path) { // Attach refuses the others
		if err := s.checkRoom(ctx, c, "use --force"); err != nil {
			return err
		}
	}
	_, err = t.Disks().Attach(ctx, c.Path, pool)
	if err != nil && ais.KindOf(err) == ais.Internal { // the operator would see only "internal error"
		return ais.Errorf(ais.Invalid, "cannot attach %s: %w", c.Path, err)
	}
	return err
}

// checkReplacement says why what is at the place of a disk could not be attached once that disk is forgotten.
func (s *Service) checkReplacement(ctx context.Context, old *mountpath.Path) error {
	if err := s.Disks.CheckReplacement(ctx, old); err != nil {
		return err
	}
	return s.checkRoom(ctx, api.MountpathChange{Path: old.Dir, Pool: old.Pool().String()}, "detach the old one and attach this one with --force")
}

// checkRoom refuses a disk that would leave no room: one that is to take a copy or a shard of everything, and is too small
// for that. What cannot be measured is taken to fit, because a new disk is often the way out of trouble.
// override tells the operator how to have the disk anyway.
func (s *Service) checkRoom(ctx context.Context, c api.MountpathChange, override string) error {
	added, err := measureDisk(s.Machine.FS, path.Clean(c.Path))
	if err != nil {
		return nil // the attach reports it
	}
	added.Pool = c.Pool
	view := s.State.View()
	disks := clusterstatus.DisksOf(s.Reports(ctx, view.Map()))
	survey := clusterspace.Of(view, disks)
	if !survey.Known() {
		return nil
	}
	self := s.State.Self()
	change := survey.Outlook(clusterstatus.MeasureBuckets(ctx, s.Meter, view)).WithDisks(self, append(slices.Clone(disks[self]), added))
	if change == nil || !change.Overfills {
		return nil
	}
	return ais.Errorf(ais.Precondition, "mountpath %s is too small, and uploads would stop: it must take a copy or a shard of the stored objects. "+
		"The room would fall from %s as %s to none as %s. Attach a larger disk, or %s. "+
		"Buckets with the policy copies=1 gain space from any disk, but no redundancy",
		c.Path, control.FormatSize(change.BeforeBytes>>20<<20), change.BeforeAs, change.AfterAs, override)
}

// measureDisk describes the filesystem on which a directory is, or would be created, as an empty mountpath.
func measureDisk(files disk.FS, dir string) (api.Mountpath, error) {
	usage, err := files.Usage(dir)
	if errors.Is(err, fs.ErrNotExist) && dir != path.Dir(dir) {
		return measureDisk(files, path.Dir(dir))
	}
	if err != nil {
		return api.Mountpath{}, err
	}
	filesystem, err := disk.FilesystemOf(files, dir)
	return api.Mountpath{Path: dir, State: api.StateEnabled, Filesystem: filesystem.ID, Total: usage.Total, Free: usage.Free,
		Reserved: defaultReserve(usage.Total)}, err
}
