package restorecheck

import (
	"errors"
	"io/fs"
	"path/filepath"
	"slices"
	"strconv"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/disk"
)

const findingBase = "restored"

// finding says which disks have gone back in time. The zero value says that none has.
type finding struct {
	all   bool // the evidence names no disk
	disks []ais.MountpathID
}

func (f finding) empty() bool { return !f.all && len(f.disks) == 0 }

// and combines two findings. The result lists no disk twice, and none if it is about all.
func (f finding) and(other finding) finding {
	if f.all || other.all {
		return finding{all: true}
	}
	disks := slices.Concat(f.disks, other.disks)
	slices.Sort(disks)
	return finding{disks: slices.Compact(disks)}
}

// Error stops a node whose state is older than the cluster remembers it. Save it, and start the node again.
type Error struct {
	Used      ais.Epoch // the highest incarnation that the node is known to have used
	DisksOnly bool      // the control log can stay
}

func (Error) Error() string { return "this node was restored to an earlier state" }

// Save keeps the finding for the next start.
func (e Error) Save(files disk.FS, dir string) error {
	content := strconv.AppendUint(nil, uint64(e.Used), 10)
	if err := files.WriteFileSync(filepath.Join(dir, findingBase), content); err != nil {
		return ais.Errorf(ais.Unavailable, "record the restore: %w", err)
	}
	return nil
}

// Saved returns the incarnation that Error.Save has kept, and whether there is a finding. A damaged file is a finding
// without an incarnation: the other nodes report theirs again if this start reuses one.
func Saved(files disk.FS, dir string) (used ais.Epoch, found bool, err error) {
	name := filepath.Join(dir, findingBase)
	content, err := files.ReadFile(name)
	if errors.Is(err, fs.ErrNotExist) {
		return 0, false, nil
	}
	if disk.IsUnreadable(err) {
		return 0, true, nil
	}
	if err != nil {
		return 0, false, ais.Errorf(ais.Unavailable, "%s: %w", name, err)
	}
	number, err := strconv.ParseUint(string(content), 10, 32)
	if err != nil {
		return 0, true, nil
	}
	return ais.Epoch(number), true, nil
}

// Forget removes a saved finding, once the mountpaths have recorded it.
func Forget(files disk.FS, dir string) error { return files.Remove(filepath.Join(dir, findingBase)) }
