package shard

import (
	"encoding/binary"
	"fmt"
	"math"
	"path"
	"slices"
	"strconv"
	"strings"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/disk"
	"github.com/ais/ais/mountpath/volume/format"
)

// InventorySuffix ends the name of an inventory, after its version in hexadecimal.
const InventorySuffix = ".list"

// Disk is the files of one mountpath.
type Disk struct {
	FS  disk.FS
	Dir string // as in Options
}

// InventoryFile returns the name of a version of the inventory.
func (d Disk) InventoryFile(version ais.LSN) string {
	return path.Join(d.Dir, folderBase, fmt.Sprintf("%016x%s", uint64(version), InventorySuffix))
}

// WriteInventory lists shards, in order of id, in a new file beside them. A copy of the directory that has this file was
// listed later, so it should have those shards. The file has 8 bytes for each id, and then their hash.
func (d Disk) WriteInventory(version ais.LSN, shards []ais.VolumeID) error {
	content := make([]byte, 0, 8*(len(shards)+1))
	for _, v := range shards {
		content = binary.LittleEndian.AppendUint64(content, uint64(v))
	}
	content = binary.LittleEndian.AppendUint64(content, format.HashBlock(content))
	if err := d.FS.MkdirAll(path.Join(d.Dir, folderBase)); err != nil {
		return err
	}
	return d.FS.WriteFileSync(d.InventoryFile(version), content)
}

// Inventories returns the versions in order, or none if the directory cannot be listed.
func (d Disk) Inventories() (versions []ais.LSN) {
	names, _ := d.FS.List(path.Join(d.Dir, folderBase))
	for _, name := range names {
		digits, ok := strings.CutSuffix(name, InventorySuffix)
		version, err := strconv.ParseUint(digits, 16, 64)
		if ok && err == nil {
			versions = append(versions, ais.LSN(version))
		}
	}
	slices.Sort(versions)
	return versions
}

func (d Disk) readInventory(version ais.LSN) (shards []ais.VolumeID, ok bool) {
	content, err := d.FS.ReadFile(d.InventoryFile(version))
	end := len(content) - 8
	if err != nil || end < 0 || end%8 != 0 || format.HashBlock(content[:end]) != binary.LittleEndian.Uint64(content[end:]) {
		return nil, false
	}
	for id := range slices.Chunk(content[:end], 8) {
		shards = append(shards, ais.VolumeID(binary.LittleEndian.Uint64(id)))
	}
	return shards, true
}

// Census has the newest inventory of each disk in a live copy of a node. It tells the sets that were written after the copy
// had listed the shards from those that the copy has lost.
type Census struct {
	disks  []Disk
	lists  [][]ais.VolumeID // of the disks that have one
	oldest ais.LSN          // of their versions
}

// TakeCensus ignores the inventories of the present epoch, which the stores that run already may have written.
func TakeCensus(disks []Disk, present ais.Epoch) *Census {
	c := &Census{disks: disks, oldest: math.MaxUint64}
	for _, d := range disks {
		for _, version := range slices.Backward(d.Inventories()) {
			if ais.VolumeID(version).Epoch() == present {
				continue
			}
			shards, ok := d.readInventory(version)
			if ok {
				c.lists = append(c.lists, shards)
				c.oldest = min(c.oldest, version)
				break
			}
		}
	}
	return c
}

// IsLate reports whether a set, to which a record refers, was written after a listing. The record must be newer than an
// inventory, and some shard must be absent that no loss explains. A loss explains a shard that an inventory names, and a
// disk without an inventory explains its share of the set.
//
// For example, a copy of six disks has three shards of a 4+2 set. If the inventories name the other three, the set is
// lost. If they name none, and one disk has no inventory, two shards came after the listing of their disks.
func (c *Census) IsLate(set ais.SetID, record ais.LSN) bool {
	if record <= c.oldest {
		return false
	}
	data, parity, _ := set.Shape()
	unexplained := 0
	for i := range data + parity {
		v := set.Volume(i)
		if !c.names(v) && !slices.ContainsFunc(c.disks, func(d Disk) bool { return OnDisk(d.FS, d.Dir, v) }) {
			unexplained++
		}
	}
	share := (data + parity + len(c.disks) - 1) / len(c.disks)
	return unexplained > share*(len(c.disks)-len(c.lists))
}

func (c *Census) names(v ais.VolumeID) bool {
	return slices.ContainsFunc(c.lists, func(list []ais.VolumeID) bool {
		_, named := slices.BinarySearch(list, v)
		return named
	})
}
