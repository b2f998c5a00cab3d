package volume

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"path"
	"slices"
	"strings"
	"sync/atomic"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/plural"
	"github.com/ais/ais/mountpath/volume/format"
)

// The files of a *live copy* were read at different times while the store ran. Thanks to the wait (waiting.go) it has all
// that was live when it began, and any part of what came later. Recovery makes one state of that:
//
//   - The index is rebuilt, because it may be torn, older or newer.
//   - Volumes that were emptied before the horizon are removed: the tombstones of their records may be gone.
//   - A volume that is newer than the listing, or has a stub that explains its removal, is not missing.
//   - A coded set with too few shards gives way to any other location, also to a shard that was released meanwhile.
//   - An object that was written meanwhile may lack bytes. The store then goes back to before it: see rollback.go.
//
// Whatever else a copy lacks is lost, and is reported. A lost volume puts all keys in doubt, until other disks have
// supplied them or an operator accepts the loss. An object whose bytes are lost keeps its key, and fails to be read.

// lackingName is the file that says what a copy has lost.
const lackingName = "lacking"

// copyState is what recovery knows of a store that is a copy. It changes only while the store opens, except for
// unfinished, which is the keeper's, and lacking.
type copyState struct {
	unfinished bool // it is a copy, and a start would still have to treat it as one
	live       bool
	inventory  inventory
	horizon    ais.LSN
	absent     map[ais.SetID]bool // for the sets that location lists name
	lacking    atomic.Pointer[Shortfall]
}

// lacks reports whether some damage is a volume, or its end, that a copy should have had.
func (c *copyState) lacks(f *file, at damage) bool {
	return c.unfinished && (f.missing.Load() || at.to > f.size)
}

// Shortfall is what a copy should have had.
type Shortfall struct {
	Volumes []ais.VolumeID `json:"volumes"` // missing or too short
	Objects int64          `json:"objects"` // that lack bytes, although their volumes are there
}

// Describe returns a phrase for people, or "" for nil.
func (l *Shortfall) Describe() string {
	const named = 3
	switch {
	case l == nil:
		return ""
	case l.Objects > 0:
		return "the data of " + plural.Of(l.Objects, "object")
	case len(l.Volumes) == 0:
		return "some data"
	}
	var names []string
	for _, id := range l.Volumes[:min(named, len(l.Volumes))] {
		names = append(names, volumeFileName(id))
	}
	if len(l.Volumes) > named {
		names = append(names, "...")
	}
	return fmt.Sprintf("all or the end of %s (%s)", plural.Of(len(l.Volumes), "volume"), strings.Join(names, ", "))
}

// Shortfall returns nil unless the store was restored from a copy that lacked data, and that is not accepted yet.
func (s *Store) Shortfall() *Shortfall { return s.copied.lacking.Load() }

// IsLiveCopy reports whether the store was opened from a live copy.
func (s *Store) IsLiveCopy() bool { return s.copied.live }

// AcceptShortfall durably ends the report.
func (s *Store) AcceptShortfall() error {
	_, err := unlessAbandoned(s, func() (struct{}, error) {
		return struct{}{}, errors.Join(s.removeFile(s.lackingFile()), s.opt.FS.SyncDir(s.opt.Dir))
	})
	if err != nil {
		return ais.Errorf(ais.Unavailable, "remove %s: %w", s.lackingFile(), err)
	}
	s.copied.lacking.Store(nil)
	return nil
}

func (s *Store) lackingFile() string { return path.Join(s.opt.Dir, lackingName) }

// recognizeCopy follows loadFiles.
func (s *Store) recognizeCopy() (err error) {
	c := &s.copied
	if text, err := s.opt.FS.ReadFile(s.lackingFile()); !errors.Is(err, fs.ErrNotExist) {
		lacking := &Shortfall{}
		decodeChecked(text, lacking) // without the details it is still reported
		c.lacking.Store(lacking)
	}
	if c.unfinished, err = s.isCopy(); err != nil || !c.unfinished {
		return err
	}
	if err := s.loadAllFiles(); err != nil {
		return err
	}
	c.inventory = s.readInventory()
	c.live = !c.inventory.Stopped
	for id := range s.cold.remains.stubs {
		_, named := c.inventory.Sizes[id]
		c.live = c.live || named // the store was started again during the copy
	}
	return nil
}

// newestListed returns the highest id among the files of volumes and stubs.
func (s *Store) newestListed() (newest ais.VolumeID) {
	for _, f := range s.fileList() {
		if !f.missing.Load() {
			newest = max(newest, f.id)
		}
	}
	for id := range s.cold.remains.stubs {
		newest = max(newest, id)
	}
	return newest
}

// indexIsLater reports whether a missing volume shows that the index of a copy was read after the store had started again.
func (s *Store) indexIsLater(missing ais.VolumeID) bool {
	_, named := s.copied.inventory.Sizes[missing]
	return s.copied.unfinished && !named && missing > s.newestListed()
}

// prepareLiveCopy precedes its rebuild.
func (s *Store) prepareLiveCopy() error {
	s.opt.Logger.Info("this mountpath was copied while its node was running, so its index is rebuilt", "mountpath", s.opt.Mountpath)
	c := &s.copied
	c.horizon = s.cold.remains.horizon()
	c.absent = map[ais.SetID]bool{}
	for _, f := range s.fileList() {
		e, emptied := s.cold.remains.waits[f.id]
		if !emptied || e.lsn > c.horizon {
			continue
		}
		s.dropFile(f)
		if err := errors.Join(f.data.Close(), s.removeFile(f.path)); err != nil {
			return fmt.Errorf("volume %s: remove: %w", f.id, err)
		}
	}
	return s.opt.FS.SyncDir(s.volumesDir())
}

// lostInCopy returns the volumes that a copy must have, and has not. listed are those that the newest list names and
// no notice excuses.
func (s *Store) lostInCopy(listed []ais.VolumeID) []ais.VolumeID {
	r := &s.cold.remains
	newest := s.newestListed()
	if s.copied.live {
		outdated := !s.listIsCurrent(newest)
		listed = slices.DeleteFunc(listed, func(id ais.VolumeID) bool { return outdated || id > newest })
	}
	all := slices.Concat(listed, slices.Collect(maps.Keys(s.copied.inventory.Sizes)), slices.Collect(maps.Keys(r.stubs)))
	slices.Sort(all)
	return slices.DeleteFunc(slices.Compact(all), func(id ais.VolumeID) bool {
		stub, hasStub := r.stubs[id]
		wait, hasWait := r.waits[id]
		return s.file(id) != nil || hasStub && stub.lsn == 0 || hasWait && wait.lsn <= r.horizon()
	})
}

// listIsCurrent reports whether the newest list of volumes in a live copy is no older than the copy. Under release
// 0.7.0 a later one may have been in a volume that went without a wait, and this one may name volumes whose stubs have expired.
func (s *Store) listIsCurrent(newest ais.VolumeID) bool {
	if slices.ContainsFunc(s.facts.List().Volumes, func(id ais.VolumeID) bool { return id > newest }) {
		return true
	}
	for _, stub := range s.cold.remains.stubs {
		if stub.lsn == 0 {
			return false
		}
	}
	return true
}

// lookForSet reports whether a live copy has enough shards of the set of a data shard, and remembers that.
func (s *Store) lookForSet(shard ais.VolumeID) bool {
	set, _ := shard.Shard()
	if _, known := s.copied.absent[set]; !known {
		s.copied.absent[set] = s.opt.HasSet != nil && !s.opt.HasSet(set)
	}
	return !s.copied.absent[set]
}

// lookForSets finds out which of the sets that the location lists name a live copy lacks.
func (r *replayer) lookForSets(ctx context.Context) error {
	if !r.s.copied.live {
		return nil
	}
	for _, list := range r.lists {
		if err := interrupted(ctx); err != nil {
			return err
		}
		r.s.opt.Progress.step()
		r.s.lookForSet(list.shard)
	}
	return nil
}

// inAbsentSet reports whether a place is in a coded set that a live copy lacks.
func (s *Store) inAbsentSet(p place) bool {
	set, _ := p.Volume.Shard()
	return p.Volume.Coded() && s.copied.absent[set]
}

// takeLateNotices takes the notices of the shards that may have been released during a live copy out of the system
// records. They are to be applied after the lists. Vacuum then copies out what only such a shard has: see resumeRelease.
func (r *replayer) takeLateNotices() (late []found) {
	s := r.s
	r.systems = slices.DeleteFunc(r.systems, func(x found) bool {
		if !s.copied.live || x.rec.LSN <= s.copied.horizon {
			return false
		}
		y, err := format.DecodeSystem(x.payload)
		if err != nil || y.Kind != format.SystemVolumeGone || !y.Volume.Coded() || s.opt.HasSet == nil || !s.lookForSet(y.Volume) {
			return false
		}
		late = append(late, x)
		return true
	})
	return late
}

// judgeCopy ends the recovery of a copy. It finds what is lost, or fails with errRolledBack.
func (s *Store) judgeCopy(ctx context.Context) error {
	c := &s.copied
	if !c.unfinished {
		return nil
	}
	var lacking Shortfall
	for _, f := range s.fileList() {
		size := c.inventory.Sizes[f.id]
		short := !f.missing.Load() && f.size < size
		if short && !f.cut.Load() {
			s.event(cutShort(f.id, f.size, size))
		}
		if short || f.missing.Load() {
			lacking.Volumes = append(lacking.Volumes, f.id)
		}
	}
	if c.live {
		var err error
		lacking.Objects, err = newRollback(s, len(lacking.Volumes) > 0).run(ctx)
		if err != nil {
			return err
		}
	}
	if len(lacking.Volumes) == 0 && lacking.Objects == 0 {
		return nil
	}
	s.opt.Logger.Error("this copy of a mountpath lacks data", "mountpath", s.opt.Mountpath, "volumes", lacking.Volumes, "objects", lacking.Objects)
	c.lacking.Store(&lacking)
	return s.writeFile(s.lackingFile(), encodeChecked(lacking))
}

// finishCopy makes the store an original: it writes what keeps a later recovery from finding the same gaps.
func (s *Store) finishCopy() error {
	c := &s.copied
	if !c.unfinished {
		return nil
	}
	if c.live {
		if err := s.writeVolumeList(); err != nil {
			return err
		}
		s.inventory.adoptShardLists(s)
	}
	c.unfinished = false
	return s.renewOrigin(false)
}
