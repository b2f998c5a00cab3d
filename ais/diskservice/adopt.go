package diskservice

import (
	"context"
	"errors"
	"slices"
	"sync"
	"time"

	"github.com/ais/ais"
	api "github.com/ais/ais/api/client"
	"github.com/ais/ais/internal/disk"
	"github.com/ais/ais/internal/flow"
	"github.com/ais/ais/mountpath"
	"github.com/ais/ais/proxy/clusterstatus"
	"github.com/ais/ais/target"
)

const (
	// blankEvery is the pause between two looks at the place of a lost disk.
	blankEvery = 2 * time.Second
	// A replacement that was refused is checked again after a pause that doubles up to adoptPauseMax. The check asks all nodes.
	adoptPauseMax = time.Minute
	// adoptedFor is how long an operator's order to replace the disk is taken to mean what the node has done by itself.
	adoptedFor = time.Hour
)

// CheckForget returns the order that takes a lost disk of this node off its list, unless that needs force.
type CheckForget func(ctx context.Context, disk ais.MountpathID) (clusterstatus.DiskOrder, error)

// AdoptBlankDisks does what 'ais storage mountpath replace' does without force, wherever a blank disk is mounted at the
// place of a lost one.
func (s *Service) AdoptBlankDisks(ctx context.Context, t *target.Target, check CheckForget) error {
	var watchers sync.WaitGroup
	defer watchers.Wait()
	watched := map[*mountpath.Path]bool{}
	for flow.Poll(ctx, time.Second) {
		for _, p := range s.Disks.Paths() {
			if p.State() == mountpath.Lost && !watched[p] {
				watched[p] = true
				watchers.Go(func() { s.watchPlace(ctx, t, p, check) })
			}
		}
	}
	return nil
}

// watchPlace returns when the disk is no longer lost.
func (s *Service) watchPlace(ctx context.Context, t *target.Target, p *mountpath.Path, check CheckForget) {
	defer s.blanks.Delete(p)
	calls := disk.NewAbandonable(s.Machine.FS, func(error) {}) // the lost disk may hang
	defer context.AfterFunc(ctx, calls.Abandon)()
	for pause := blankEvery; s.Disks.Arrangement().Path(p.ID) == p && p.State() == mountpath.Lost; {
		var blank *disk.BlankDisk
		if calls.Do(func() error { blank = s.blankDiskAt(p); return nil }) != nil {
			return
		}
		switch {
		case blank == nil:
			s.blanks.Delete(p)
			pause = blankEvery
		case blank.Obstacle != nil:
			s.refuseBlank(p, blank.Obstacle)
		default:
			if err := s.adopt(ctx, t, p, check); err != nil && ctx.Err() == nil {
				s.refuseBlank(p, err)
				pause = min(2*pause, adoptPauseMax)
			}
		}
		if flow.Sleep(ctx, pause) != nil {
			return
		}
	}
}

// blankDiskAt takes a mount with the places of several disks for the directory in which those are to be mounted.
func (s *Service) blankDiskAt(p *mountpath.Path) *disk.BlankDisk {
	blank := disk.BlankDiskAt(s.Machine.FS, p.Dir)
	isOtherPlace := func(other *mountpath.Path) bool { return other.ID != p.ID && other.IsBelow(blank.MountPoint) }
	if blank == nil || slices.ContainsFunc(s.Disks.Paths(), isOtherPlace) {
		return nil
	}
	return blank
}

func (s *Service) refuseBlank(p *mountpath.Path, why error) {
	if _, told := s.blanks.Swap(p, why.Error()); !told {
		s.Log.Warn("a blank disk is at the place of a lost one, and is not adopted for now", "mountpath", p.Dir, "reason", why)
	}
}

func (s *Service) adopt(ctx context.Context, t *target.Target, p *mountpath.Path, check CheckForget) error {
	order, err := check(ctx, p.ID)
	if err != nil {
		return err
	}
	if err := s.checkReplacement(ctx, p); err != nil {
		return err
	}
	attach := api.MountpathChange{Path: p.Dir, Pool: p.Pool().String(), Force: true} // it lifts only the check of the room

	blank := s.blankDiskAt(p) // again, because the checks take time
	if blank == nil || blank.Obstacle != nil || p.State() != mountpath.Lost {
		return errors.New("the disk has changed meanwhile")
	}
	ctx = context.WithoutCancel(ctx)
	if err := s.carryOut(ctx, t, &mountpathOrder{order.Verb, order.Change}); err != nil {
		return err
	}
	s.adopted.Store(p.Dir, time.Now())
	if err := s.carryOut(ctx, t, &mountpathOrder{api.AttachMountpath, attach}); err != nil {
		s.adopted.Delete(p.Dir)
		s.Log.Error("a lost disk is removed, but the blank one at its place is not attached: correct the cause, and run 'ais storage mountpath attach'",
			"mountpath", p.Dir, "err", err)
		return nil
	}
	s.Log.Warn("a blank disk has replaced a lost one", "mountpath", p.Dir, "lost", p.ID)
	s.Changed()
	s.share.afterCommand(ctx, s, t, false)
	return nil
}
