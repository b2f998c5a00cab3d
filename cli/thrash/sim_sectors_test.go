//go:build simulation

package thrash

import (
	"fmt"
	"slices"
	"strings"
	"time"

	api "github.com/ais/ais/api/client"
	"github.com/ais/ais/mountpath"
)

// spoilData makes a sector unreadable in a volume of a disk, and one in a shard if it has any.
func (f *fault) spoilData() bool { return f.spoilSectors(volumesOn(f.bay), shardsOn(f.bay)) }

// spoilIndex makes a sector unreadable in a table of the index, or with every fourth variant in its manifest.
func (f *fault) spoilIndex() bool {
	if f.action.variant%4 != 0 {
		return f.spoilSectors(filesOn(f.bay.Disk, "index", ".sst"))
	}
	other := func(file string) bool { return !strings.Contains(file, "/MANIFEST-") }
	return f.spoilSectors(slices.DeleteFunc(filesOn(f.bay.Disk, "index", ""), other))
}

// wearOut makes a sector unreadable in every volume and shard of a disk. The node must drain the disk. All data must be
// readable meanwhile, and while the disk is enabled again.
func (f *fault) wearOut() bool {
	f.recoverAll()
	if !f.spoilSectors(slices.Collect(slices.Chunk(slices.Concat(volumesOn(f.bay), shardsOn(f.bay)), 1))...) {
		return false
	}
	f.await("few read errors are too many", formMax, func() error { return f.admin.configure("mountpath.io_err_limit", "2") })
	f.exposure.inspectDamage()
	f.serveUntil(mountpath.Disabled.String())
	f.await("the limit is the default", formMax, func() error { return f.admin.configure("mountpath.io_err_limit", "10") })
	f.admin.putInService(f.server, f.bay)
	f.serveUntil(api.StateEnabled)
	f.undo()
	f.undo = nil
	return true
}

// serveUntil requires service until the disk is in a state. It must not be lost on the way.
func (f *fault) serveUntil(state string) {
	f.await("the disk is "+state, idleMax, func() error {
		m, err := f.admin.mountpath(f.server, f.bay)
		if m.State == api.StateLost {
			f.ledger.violation(&Violation{Kind: Unhealed, Message: "bad sectors have cost a disk: " + m.Error})
		}
		f.checkContent()
		if err == nil && m.State != state {
			f.wait(time.Second)
			return fmt.Errorf("it is %s", m.State)
		}
		return err
	})
}

// spoilSectors makes a sector unreadable in one file of each group.
func (f *fault) spoilSectors(groups ...[]string) bool {
	defer f.pauseClients()()
	if len(slices.Concat(groups...)) == 0 || !f.mayDecay() {
		return false
	}
	for _, files := range groups {
		if len(files) == 0 {
			continue
		}
		file := oneOf(f.random, files...)
		size, _ := f.bay.Content().Stat(file) // it may have been removed
		if size > 0 {
			off := f.random.Int64N(size)
			f.bay.Bad.Add(file, off)
			f.say("the sector at %d of %s cannot be read", off, file)
		}
	}
	f.undo = func() {
		f.recoverAll()
		f.bay.Bad.Clear() // a sector that nobody has read would strike beside a later fault
	}
	return true
}
