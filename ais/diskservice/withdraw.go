package diskservice

import (
	"context"
	"slices"
	"time"

	api "github.com/ais/ais/api/client"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/internal/flow"
	"github.com/ais/ais/mountpath"
	"github.com/ais/ais/mountpath/space"
	"github.com/ais/ais/mountpath/volume"
	"github.com/ais/ais/target"
)

const (
	// withdrawAfter is how many checks in a row, one a second, must call for a withdrawal or for its end.
	withdrawAfter = 3
	// overheadPart of a disk may be missing because the filesystem keeps it for itself.
	overheadPart = 10
	// stalledMax is how long a filled disk may hold up clients while no slot moves. It outlasts volume.Stats.Refusing.
	stalledMax = 75 * time.Second
)

// Withdrawn reports whether this node asks to be marked down, because it cannot store and other nodes can. It still
// answers them as a witness, and serves its shards.
func (s *Service) Withdrawn() bool { return s.withdrawn.Load() || s.frozen.Load() }

func (s *Service) otherIsAlive(m *cmap.Map) bool {
	return slices.ContainsFunc(m.Members(), func(n *cmap.Node) bool { return n.State == cmap.Alive && n.ID != s.State.Self() })
}

// WatchSpace keeps Withdrawn up to date until ctx ends, and calls changed after each change.
func (s *Service) WatchSpace(ctx context.Context, t *target.Target, changed func()) error {
	var relief stall
	for checks := 0; flow.Poll(ctx, time.Second); {
		blocked := s.blockedDisk(t, &relief)
		wanted := blocked != nil && s.othersCanStore(ctx)
		if wanted == s.withdrawn.Load() {
			checks = 0
			continue
		}
		checks++
		if checks < withdrawAfter {
			continue
		}
		checks = 0
		s.withdrawn.Store(wanted)
		changed()
		if wanted {
			s.Log.Error("a mountpath cannot store, so this node goes down and others stand in: free space or inodes, raise the quota, or disable the mountpath with --force", "mountpath", blocked.Dir)
		} else {
			s.Log.Info("this node returns to service", "full", blocked != nil)
		}
	}
	return nil
}

// blockedDisk returns a mountpath that keeps the whole node from storing, or nil. Something other than ais has filled
// it, and it cannot take deletes any more, or all that take slots are as full, or its slots do not move or fit elsewhere.
func (s *Service) blockedDisk(t *target.Target, relief *stall) *mountpath.Path {
	if !s.Sets.Arranged() {
		return nil // its own shards would count as foreign
	}
	arrangement := s.Disks.Arrangement()
	var filled []*mountpath.Path
	refusing := false
	for id, store := range t.Stores() {
		p := arrangement.Path(id)
		if p == nil || p.State() != mountpath.Enabled || !s.filledByOthers(t, p, store) {
			continue
		}
		if p.Space.Drained() && !p.Space.Spares().Left(space.Reclaim) {
			return p
		}
		if arrangement.TakesSlots(p) {
			filled = append(filled, p)
			refusing = refusing || store.Stats().Refusing
		}
	}
	moved := t.Disks().Resilver()
	stalled := relief.step(time.Now(), refusing, len(filled) > 0 && !t.AllReady(), moved.Bytes+int64(moved.SlotsDone))
	stalled = stalled || refusing && !t.Disks().MayResilver()
	if len(filled) > 0 && (len(filled) == len(arrangement.Aim.Members) || s.cramped.Load() || stalled || s.withdrawn.Load()) {
		return filled[0]
	}
	return nil
}

// stall finds out whether the resilver fails to relieve a disk.
type stall struct {
	since    time.Time
	progress int64
	served   time.Time // when all slots were last served
}

// step takes progress as an excuse only for refused writes. A slot that is not served cannot be read either.
func (h *stall) step(now time.Time, clientsWait, unserved bool, progress int64) bool {
	if !clientsWait || progress != h.progress || h.since.IsZero() {
		h.since = now
		h.progress = progress
	}
	if !unserved || h.served.IsZero() {
		h.served = now
	}
	return max(now.Sub(h.since), now.Sub(h.served)) >= stalledMax
}

// filledByOthers is false for a disk that clients have filled, because their deletes must reach it.
func (s *Service) filledByOthers(t *target.Target, p *mountpath.Path, store *volume.Store) bool {
	account := store.Space()
	if account.Room(space.Client) > account.Reserved()/2 {
		return false
	}
	hopeless := account.Spent() || account.Free()+store.Stats().Dead < account.Reserved()/2
	return (hopeless || s.withdrawn.Load()) && s.hasForeignData(t, p)
}

// hasForeignData reports whether something other than this node uses a good part of a mountpath's filesystem.
func (s *Service) hasForeignData(t *target.Target, p *mountpath.Path) bool {
	foreign := p.Space.Total() - p.Space.Free() - s.usedOn(t, p.Filesystem())
	return foreign > p.Space.Total()/overheadPart
}

// usedOn returns the bytes that this node stores on a filesystem.
func (s *Service) usedOn(t *target.Target, filesystem string) (used int64) {
	stores := t.Stores()
	for _, p := range s.Disks.Paths() {
		if stores[p.ID] == nil || p.Filesystem() != filesystem {
			continue
		}
		used += stores[p.ID].DiskBytes()
		if shards := s.Sets.Folder(p.ID); shards != nil {
			shards.Measure()
			used += shards.Bytes()
		}
	}
	return used
}

// othersCanStore reports whether a withdrawal helps. Without an answer it changes nothing.
func (s *Service) othersCanStore(ctx context.Context) bool {
	m := s.State.Map()
	peers := s.peerDisks(ctx, m)
	if len(peers) > 0 {
		return mostHaveRoom(peers)
	}
	return s.withdrawn.Load() && s.otherIsAlive(m)
}

// mostHaveRoom reports whether at least half of the nodes have room on all their enabled disks.
func mostHaveRoom(nodes [][]api.Mountpath) bool {
	full := func(d api.Mountpath) bool {
		return d.State == api.StateEnabled && (d.Full || d.Free < 2*d.Reserved)
	}
	roomy := 0
	for _, disks := range nodes {
		if len(disks) > 0 && !slices.ContainsFunc(disks, full) {
			roomy++
		}
	}
	return 2*roomy >= len(nodes)
}
