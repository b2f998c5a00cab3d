package nodedir

import (
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/disk"
	"github.com/ais/ais/mountpath/volume"
)

// lookMax outlasts the spin-up of a disk. The node starts without one that hangs.
const lookMax = time.Minute

// refuseUnpacked fails if a backup was unpacked over the files of a node alone. It precedes every change to them. A node of
// a cluster is repaired by its peers.
func (d *Dir) refuseUnpacked() error {
	if d.knowsOthers() || !disk.HasBirths(d.Machine.FS) {
		return nil
	}
	paths := d.ReadablePaths()
	found := make(chan string, len(paths)) // "" for a mountpath that is in order
	for _, p := range paths {
		go func() {
			if volume.IsUnpackedOver(p.FS, p.Data()) {
				found <- p.Dir
				return
			}
			found <- ""
		}()
	}
	late := time.After(lookMax)
	for range paths {
		select {
		case <-late:
			return nil
		case dir := <-found:
			if dir != "" {
				return unpackedError(dir)
			}
		}
	}
	return nil
}

func unpackedError(mountpath string) error {
	return ais.Errorf(ais.Precondition, "a backup was unpacked over newer files in %s, which would hide its objects: move the node's directory and "+
		"its mountpaths aside, and restore into empty ones; 'ais extract' still reads what you have moved", mountpath)
}
