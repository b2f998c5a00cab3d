package shard

import (
	"path"
	"slices"
	"strings"
	"sync"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/disk/disktime"
)

const (
	// suspectsBase is the file in Options.Dir that names the suspects, one file of a shard on each line.
	suspectsBase = "shards.suspects"
	// suspectsMax bounds what Open reads, for which the node's shard maintenance waits. By default a disk with that many
	// unreadable shards is drained.
	suspectsMax = 16
)

// suspects carries damage over a restart, because its rebuild may wait for days. Open verifies these shards and does
// not trust the list: a read can also fail because the whole disk was away for a moment.
type suspects struct {
	mu sync.Mutex // held while the file is written
	// Invariant: Open loads all before it verifies one. Otherwise the first damage would rewrite the file without the rest.
	ids []ais.VolumeID
}

func (f *Folder) suspectsName() string { return path.Join(f.opt.Dir, suspectsBase) }

// suspect notes a shard that has become damaged. It uses the disk.
func (f *Folder) suspect(v ais.VolumeID) {
	s := &f.suspects
	s.mu.Lock()
	defer s.mu.Unlock()
	if f.catalog.unused || slices.Contains(s.ids, v) {
		return
	}
	s.ids = slices.DeleteFunc(s.ids, f.isCleared)
	if len(s.ids) == suspectsMax {
		return
	}
	s.ids = append(s.ids, v)
	var text []byte
	for _, id := range s.ids {
		text = append(text, path.Base(f.name(id))+"\n"...)
	}
	_ = f.opt.FS.WriteFileSync(f.suspectsName(), text) // a full disk must still serve; an inspection finds the damage again
}

// isCleared reports whether a suspect was rebuilt or removed. A closed folder does not know.
func (f *Folder) isCleared(v ais.VolumeID) bool {
	r, err := f.find(v)
	return ais.IsKind(err, ais.NotFound) || err == nil && !r.damaged
}

// verifySuspects finds the damage that an earlier process knew. Nobody else uses the folder yet.
func (f *Folder) verifySuspects() {
	text, err := f.opt.FS.ReadFile(f.suspectsName())
	if err != nil {
		return
	}
	for name := range strings.FieldsSeq(string(text)) {
		if v, ok := parseName(name); ok && len(f.suspects.ids) < suspectsMax {
			f.suspects.ids = append(f.suspects.ids, v)
		}
	}
	goOn := func(int64) error { return nil }
	cleared := true
	for _, v := range f.suspects.ids {
		if f.Has(v) && f.verifyAs(disktime.Repair, v, goOn) != nil {
			cleared = false
		}
	}
	if cleared {
		f.suspects.ids = nil
		_ = f.opt.FS.Remove(f.suspectsName()) // or else the next start verifies them again
	}
}
