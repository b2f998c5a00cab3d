package mountpath

import (
	"strings"
	"testing"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/disk"
	"github.com/ais/ais/internal/disk/disktest"
)

func TestACopyOfTheDirectoryUsesItsOwnMountpaths(t *testing.T) {
	m := newDisk(t)
	must(t, mustOpen(t, options(m, "/node/d1", "/node/disks/d2", "/outside")).Close())
	copyFile := func(name string) {
		content, err := m.ReadFile("/node" + name)
		must(t, err)
		must(t, m.WriteFileSync("/copy"+name, content))
	}
	copyMountpath := func(dir string) {
		makeDurable(t, m, dataDir("/copy"+dir))
		copyFile(identityName(dir))
	}
	makeDurable(t, m, "/copy")
	copyFile("/target.json")
	open := func(on *disk.Mem, want string) {
		t.Helper()
		o := options(disktest.NewFaulty(on, func(op disk.Op) error {
			if op.Kind != disk.OpStat && strings.HasPrefix(op.Name, "/node/") {
				t.Errorf("the copy has reached into the original: %+v", op)
			}
			return nil
		}), "/copy/d1")
		o.Record = "/copy/target.json"
		s := mustOpen(t, o)
		var serving []string
		for _, p := range s.Paths() {
			if p.Err() == nil {
				serving = append(serving, p.Dir)
			}
		}
		if got := strings.Join(serving, " "); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
		must(t, s.Close())
	}
	open(m.Clone(), "/outside")

	copyMountpath("/d1")
	copyMountpath("/disks/d2")
	const all = "/copy/d1 /copy/disks/d2 /outside"
	alone := m.Clone()
	must(t, alone.Rename("/node", "/gone"))
	open(alone, all)

	must(t, mustOpen(t, options(m, "/node/d1")).Close()) // the original is newer now
	open(m.Clone(), all)

	must(t, m.Rename("/outside", "/gone"))
	must(t, m.Rename("/copy/d1", "/gone1"))
	must(t, m.Rename("/copy/disks", "/gone2"))
	o := options(m, "/copy/d1")
	o.Record = "/copy/target.json"
	wantRefused(t, o, ais.Unavailable, "last seen at /copy/d1")
}
