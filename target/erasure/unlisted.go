package erasure

import (
	"context"
	"slices"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/disk/disktime"
	parallel "github.com/ais/ais/internal/flow"
	"github.com/ais/ais/mountpath/shard"
)

// Preview lets a starting node serve reads from folders of shard.OpenUnlisted. It answers no other question about its
// shards before Arrange, after which the caller closes these folders.
func (s *Sets) Preview(folders []*shard.Folder) { s.unlisted.Store(&folders) }

// Arranged reports whether it is known which shards are here.
func (s *Sets) Arranged() bool { return s.opened() == nil }

// awaitArranged returns once Arranged is true, or ctx has ended.
func (s *Sets) awaitArranged(ctx context.Context) error {
	for !s.Arranged() {
		if parallel.Sleep(ctx, tendRest) != nil {
			return endedBy(ctx)
		}
	}
	return nil
}

// readUnlisted reads a shard before Arrange, and reports whether that has worked.
func (s *Sets) readUnlisted(class disktime.Class, v ais.VolumeID, into room, off int64, raw bool) bool {
	preview := s.unlisted.Load()
	if preview == nil {
		return false
	}
	folders := *preview
	found := parallel.Map(len(folders), parallel.Unlimited, func(i int) bool { return folders[i].Discover(v) })
	at := slices.Index(found, true)
	return at >= 0 && folders[at].ReadAs(class, v, into, off, !raw) == nil
}
