package shardservice

import (
	"context"
	"slices"
	"time"

	"github.com/ais/ais/internal/flow"
	"github.com/ais/ais/mountpath"
	"github.com/ais/ais/mountpath/shard"
)

const (
	listPatience = 200 * time.Millisecond // how long a start waits for the lists of the shards
	listedAtOnce = 6                      // disks; the names take 40 bytes for each shard meanwhile
)

// Open is the first Arrange. With many shards it returns early, and the node serves them by name until all are listed.
// Call it before the stores open: their rows may point to shards of other nodes, which start at the same time.
func (s *Service) Open(ctx context.Context) {
	var unlisted []*shard.Folder
	for _, p := range s.Disks.Paths() {
		if serves(p) {
			unlisted = append(unlisted, shard.OpenUnlisted(s.folderOptions(p)))
		}
	}
	s.Sets.Preview(unlisted)
	listed := make(chan struct{})
	s.listing.Go(func() {
		defer close(listed)
		s.Arrange()
		for _, f := range unlisted {
			f.Close()
		}
	})
	flow.Pause(ctx, listPatience, listed)
}

func serves(p *mountpath.Path) bool { return p.State().Readable() && p.Err() == nil }

func (s *Service) folderOptions(p *mountpath.Path) shard.Options {
	return shard.Options{FS: p.FS, Dir: p.Data(), Cluster: s.Disks.Cluster(), Space: p.Space, OpenFiles: s.shardFiles, SlotsInPlace: s.slotsInPlace}
}

// slotsInPlace implements shard.Options.SlotsInPlace.
func (s *Service) slotsInPlace() bool {
	m := s.State.Map()
	a := s.Disks.Arrangement()
	draining := func(p *mountpath.Path) bool {
		return serves(p) && p.State() != mountpath.Enabled && p.Pool() == mountpath.Main
	}
	return m.Settled() == m.Version() && len(a.Missed) == 0 && !slices.ContainsFunc(a.Paths, draining)
}

// folderOf returns the folder of a mountpath, or nil if it does not serve.
func (s *Service) folderOf(p *mountpath.Path) *shard.Folder {
	if !serves(p) {
		return nil
	}
	if f := s.folders[p]; f != nil {
		return f
	}
	f, err := shard.Open(s.folderOptions(p))
	if err != nil {
		s.Log.Error("shards of coded sets cannot be read", "mountpath", p.Dir, "err", err)
	}
	return f
}
