package volume

import (
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"path"
	"slices"
	"sync/atomic"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/disk"
	"github.com/ais/ais/mountpath/shard"
)

// A store that provides for copies keeps two more files, by which a copy recognizes itself and what it should have.
//
// The file "origin" holds its own birth (disk.BirthOf).
//
// The *inventory* has the volumes with their durable sizes. Each version has a new name in the directory of the volumes,
// so it is older than the listing in which a copy has found it, and all that it names was there to be copied. The
// directory of the shards is listed at another time, so it has its own part of each version: see shard.WriteInventory.
//
// A copy reads a file up to Config.CopyWait after its listing, so versions wait too. Of those that follow each other
// closely, only the first and the newest stay. With versions at 9:00, 9:01, 9:04 and 9:30, a copy that listed at 9:02 and
// reads at 9:31 finds that of 9:00. Those of 9:04 and 9:30 stay as well.

const (
	originName      = "origin"
	inventorySuffix = shard.InventorySuffix

	// versionsKept is about how many versions stay within one wait: one for each ten minutes of twelve hours.
	versionsKept = 72
	// A store that was written to renews the inventory once it is quiet, or else after some time. In milliseconds.
	renewQuiet = 1000
	renewBusy  = 30_000
	// listedPerSecond bounds the cost: an inventory of a million files is renewed every 1,000 seconds.
	listedPerSecond = 1000
)

// inventory is the content of such a file, followed by its checksum.
type inventory struct {
	Stopped bool                   `json:"stopped"` // the store has ended, so the sizes are final
	Sizes   map[ais.VolumeID]int64 `json:"sizes"`
	Unix    int64                  `json:"unix"` // in milliseconds; release 0.7.0 has none, and renews an inventory only when volumes come or go
	Early   EarlyEnds              `json:"early,omitzero"`

	version ais.LSN
}

// inventoryState belongs to the keeper while the store runs, except for due.
type inventoryState struct {
	due       atomic.Bool
	versions  []ais.LSN // of the files, in order
	hasOrigin bool

	// Of the newest version, if this process has written it. Times are Unix milliseconds.
	renewedAt int64
	listed    int // files
	hasShards bool

	keptAt    int64 // when the last version that stays was replaced
	written   int64 // space.Account.Written as last seen
	writtenAt int64 // when that changed; 0 if the newest version came later
}

func (s *Store) originFile() string { return path.Join(s.opt.Dir, originName) }

func (s *Store) inventoryFile(version ais.LSN) string {
	return path.Join(s.volumesDir(), fmt.Sprintf("%016x%s", uint64(version), inventorySuffix))
}

// isCopy reports whether the file "origin" may have been made by copying. Damage to it proves nothing.
func (s *Store) isCopy() (bool, error) {
	text, err := s.opt.FS.ReadFile(s.originFile())
	if errors.Is(err, fs.ErrNotExist) {
		return false, nil
	}
	s.inventory.hasOrigin = true
	if err != nil && !disk.IsUnreadable(err) {
		return false, err
	}
	var recorded uint64
	if !decodeChecked(text, &recorded) {
		return false, nil
	}
	provenance, err := disk.ProvenanceOf(s.opt.FS, s.originFile(), recorded)
	return err == nil && provenance != disk.Native, err
}

func (s *Store) writeOrigin() error {
	return disk.WriteWithBirth(s.opt.FS, s.originFile(), func(birth uint64) []byte { return encodeChecked(birth) })
}

// renewOrigin replaces the file "origin" and the inventory at a start or an end, so that a copy which is written back
// over the original replaces them too. On a full disk the store goes on without them.
func (s *Store) renewOrigin(stopped bool) error {
	if s.copied.unfinished {
		return nil
	}
	protects := s.protects()
	if (!protects || s.writeOrigin() != nil) && s.inventory.hasOrigin {
		if err := errors.Join(s.removeFile(s.originFile()), s.opt.FS.SyncDir(s.opt.Dir)); err != nil {
			return err
		}
	}
	s.inventory.hasOrigin = protects
	return s.inventory.renew(s, stopped)
}

// tendInventory follows the volumes, the shards and the size of the cluster.
func (s *Store) tendInventory() error {
	switch {
	case s.copied.unfinished:
		return nil
	case s.protects() != s.inventory.hasOrigin:
		return s.renewOrigin(false)
	case s.inventory.hasOrigin && s.inventory.isOutdated(s):
		return s.inventory.renew(s, false)
	}
	return nil
}

func (v *inventoryState) isOutdated(s *Store) bool {
	now := s.opt.Now()
	written := s.space.Written()
	if written != v.written {
		v.written = written
		v.writtenAt = now
	}
	age := max(now-v.renewedAt, v.renewedAt-now) // the clock may have been set back
	if age/1000 < int64(v.listed/listedPerSecond) {
		return false
	}
	changed := v.writtenAt != 0 && (now-v.writtenAt >= renewQuiet || age >= renewBusy)
	return changed || v.due.Load() || v.hasShards != (s.opt.shardFolder() != nil)
}

// renew writes a version, and removes those that no copy needs. If the disk is full, the store goes on without any.
func (v *inventoryState) renew(s *Store, stopped bool) error {
	v.due.Store(false)
	renewLastRun(&s.opt)
	if !s.protects() {
		return v.remove(s, 0, len(v.versions))
	}
	now := s.opt.Now()
	keepsLast := v.keepsLast(s, now)
	v.renewedAt = now
	v.writtenAt = 0
	if v.write(s, stopped) != nil {
		v.keptAt = 0
		return v.remove(s, 0, len(v.versions))
	}
	last := len(v.versions) - 2
	if last >= 0 && !keepsLast {
		if err := v.remove(s, last, last+1); err != nil {
			return err
		}
	}
	for keepsLast && len(v.versions) > 1 && s.outwaited(v.read(s, v.versions[1]).Unix) {
		if err := v.remove(s, 0, 1); err != nil {
			return err
		}
	}
	return nil
}

// keepsLast decides whether the newest version stays when it is replaced now. The first of each process does.
func (v *inventoryState) keepsLast(s *Store, now int64) bool {
	if len(v.versions) == 0 {
		return false
	}
	if v.renewedAt == 0 { // of an earlier process. A copy that spans this start is not that of a stopped store
		return !v.read(s, v.versions[len(v.versions)-1]).Stopped
	}
	if max(now-v.keptAt, v.keptAt-now) < s.config.Load().CopyWait.Milliseconds()/versionsKept {
		return false
	}
	v.keptAt = now
	return true
}

func (v *inventoryState) write(s *Store, stopped bool) error {
	next := inventory{Stopped: stopped, Sizes: map[ais.VolumeID]int64{}, Unix: v.renewedAt, Early: s.early.last()}
	for _, f := range s.fileList() {
		row, _ := f.known()
		switch {
		case !f.staying() && f.wait.emptied.Load() == nil:
		case row.Limit > 0 || row.VacuumTo > 0: // it may become shorter
			next.Sizes[f.id] = 0
		default:
			next.Sizes[f.id] = row.IndexedTo
		}
	}
	folder := s.opt.shardFolder()
	if folder != nil && !v.hasShards {
		v.keptAt = 0 // the first version with shards stays
	}
	v.hasShards = folder != nil
	v.listed = len(next.Sizes)
	version := s.opt.Clock.LSN()
	if err := s.opt.FS.WriteFileSync(s.inventoryFile(version), encodeChecked(next)); err != nil {
		return err
	}
	v.versions = append(v.versions, version)
	if folder == nil || stopped {
		return nil
	}
	shards := folder.List()
	v.listed += len(shards)
	return s.opt.disk().WriteInventory(version, shards)
}

// remove removes a range of the versions.
func (v *inventoryState) remove(s *Store, from, to int) error {
	for _, version := range v.versions[from:to] {
		if err := errors.Join(s.removeFile(s.opt.disk().InventoryFile(version)), s.removeFile(s.inventoryFile(version))); err != nil {
			return err
		}
	}
	v.versions = slices.Delete(v.versions, from, to)
	return nil
}

// adoptShardLists adds the versions of which a copy has only the shards, so that they are removed in their turn.
func (v *inventoryState) adoptShardLists(s *Store) {
	v.versions = append(v.versions, s.opt.disk().Inventories()...)
	slices.Sort(v.versions)
	v.versions = slices.Compact(v.versions)
}

// read returns an empty inventory for a version that cannot be read.
func (v *inventoryState) read(s *Store, version ais.LSN) inventory {
	found := inventory{version: version}
	text, err := s.opt.FS.ReadFile(s.inventoryFile(version))
	if err != nil || !decodeChecked(text, &found) {
		return inventory{}
	}
	return found
}

func (o *Options) disk() shard.Disk { return shard.Disk{FS: o.FS, Dir: o.Dir} }

func (o *Options) shardFolder() *shard.Folder {
	if o.ShardFolder == nil {
		return nil
	}
	return o.ShardFolder()
}

// readInventory returns the newest inventory. It is empty if there is none, or a release without them may have run since.
// Volumes of a later epoch do not show that by themselves: the loss of any disk begins an epoch while the store runs.
func (s *Store) readInventory() inventory {
	versions := s.inventory.versions
	if len(versions) == 0 {
		return inventory{}
	}
	newest := s.inventory.read(s, versions[len(versions)-1])
	if ais.VolumeID(newest.version).Epoch() >= s.newestListed().Epoch() {
		return newest
	}
	if newest.Unix == 0 { // only release 0.7.0 can go back to one without inventories
		return inventory{}
	}
	newest.Stopped = false
	return newest
}

// encodeChecked returns a line of JSON and its checksum, for a value that cannot fail to be encoded.
func encodeChecked(value any) []byte {
	text, _ := json.Marshal(value)
	text = append(text, '\n')
	return append(text, checksumLine(text)...)
}

func decodeChecked(text []byte, into any) bool {
	end := len(text) - len(checksumLine(nil))
	return end > 0 && string(text[end:]) == checksumLine(text[:end]) && json.Unmarshal(text[:end], into) == nil
}
