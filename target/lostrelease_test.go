package target

import (
	"context"
	"errors"
	"path"
	"slices"
	"sync/atomic"
	"syscall"
	"testing"
	"testing/synctest"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/disk"
	"github.com/ais/ais/internal/transport"
)

// volumeFiles returns the content of each volume file of a node.
func (c *spaceCycle) volumeFiles(node *citizen) map[string][]byte {
	files := map[string][]byte{}
	for _, mount := range node.mounts {
		dir := path.Join(mount, ".ais/volumes")
		names, err := node.mem.List(dir)
		c.must(err)
		for _, name := range names {
			file := path.Join(dir, name)
			files[file], err = node.mem.ReadFile(file)
			c.must(err)
		}
	}
	return files
}

// Bad sectors hide from an index rebuild that records have left their sets, so the old location lists count again.
func TestRebuiltIndexLeavesFreedSets(t *testing.T) { rebuildIntoFreedSets(t, spoilRecords, false) }

func TestRebuiltIndexLeavesFreedSetsWithoutSignOfDamage(t *testing.T) {
	rebuildIntoFreedSets(t, cutRecords, false)
}

func TestFreedSetsAreLeftAfterARestartBeforeTheRepair(t *testing.T) {
	rebuildIntoFreedSets(t, spoilRecords, true)
}

func spoilRecords(mem *disk.Mem, volumes []string) error {
	mem.SetHook(func(op disk.Op) error {
		if op.Kind == disk.OpRead && slices.Contains(volumes, op.Name) && op.Off+op.Len > disk.Alignment {
			return syscall.EIO
		}
		return nil
	})
	return nil
}

func cutRecords(mem *disk.Mem, volumes []string) error {
	for _, name := range volumes {
		f, err := mem.OpenFile(name, disk.ReadWrite)
		if err != nil {
			return err
		}
		if err := errors.Join(f.Truncate(disk.Alignment), f.Close()); err != nil {
			return err
		}
	}
	return nil
}

func rebuildIntoFreedSets(t *testing.T, hide func(mem *disk.Mem, volumes []string) error, restart bool) {
	synctest.Test(t, func(t *testing.T) {
		c := newSpaceCycle(t, "ec=2+1")
		defer c.end()
		c.storeCoded()
		node := c.nodes[3]
		node.crash(disk.LoseAll) // so that the lists share no sector with later records
		before := c.volumeFiles(node)
		c.revive(3)
		c.settled()
		c.freeAllSets()
		node.crash(disk.LoseAll)
		var later []string
		after := c.volumeFiles(node)
		for name, content := range after {
			if len(before[name]) == 0 && len(content) > 0 {
				later = append(later, name)
			}
		}
		for name, content := range before {
			if _, kept := after[name]; !kept { // vacuum has removed it, and its keys would be lost with the later volumes
				c.must(node.mem.WriteFileSync(name, content))
			}
		}
		c.must(hide(node.mem, later))
		for _, mount := range node.mounts {
			c.must(disk.PebbleFS(node.mem).RemoveAll(path.Join(mount, ".ais/index")))
		}
		if restart {
			node.start() // rebuilds the indexes
			node.crash(disk.LoseAll)
		}
		c.revive(3)
		c.settled()
		c.sleep(townLife)
		for _, st := range node.target.Stores() {
			if refs := st.ShardRefs(); len(refs) > 0 {
				t.Errorf("node 3 points into %v", refs)
			}
		}
		c.verify("after the rebuild")
	})
}

func TestReferencesAreConfirmedOnceAfterADiskReturns(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newSpaceCycle(t, "ec=2+1")
		defer c.end()
		c.storeCoded()
		equip := c.equip
		var asked atomic.Int64
		c.locked(func() {
			c.equip = func(node *citizen, o *Options, mux *transport.Mux, end *transport.Endpoint) {
				equip(node, o, mux, end)
				confirmed := o.SetsConfirmed
				o.SetsConfirmed = func(ctx context.Context, sets []ais.SetID) []bool {
					asked.Add(int64(len(sets)))
					return confirmed(ctx, sets)
				}
			}
		})
		node := c.nodes[3]
		restart := func() int64 {
			node.crash(disk.KeepAll)
			c.revive(3)
			c.settled()
			c.sleep(townLife)
			return asked.Swap(0)
		}
		if n := restart(); n != 0 {
			t.Errorf("an ordinary start has confirmed %d sets", n)
		}
		c.must(node.mem.WriteFileSync(path.Join(node.mounts[0], ".ais/revived"), nil))
		if restart() == 0 {
			t.Error("an unrepaired revival was forgotten")
		}
		if n := restart(); n != 0 {
			t.Errorf("a start after the repair has confirmed %d sets", n)
		}
	})
}
