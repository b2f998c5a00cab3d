//go:build simulation

package thrash

import (
	"slices"

	"github.com/ais/ais"
	"github.com/ais/ais/test/simulated"
)

// Damage can destroy a location list. The index still has its locations, so the node reads those records from their
// sets until an inspection has replaced the list. The checker reads no index, and remembers the list instead.

// earlierImage is a disk as it was before a fault damaged its volumes.
type earlierImage struct {
	reader *diskReader
	image  *diskImage
}

// beforeDamage remembers the location lists of a disk until the cluster has recovered.
func (c *diskChecker) beforeDamage(d *simulated.Disk) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, reader := range c.readers {
		if reader.disk == d {
			reader.refresh()
			c.indexed = append(c.indexed, earlierImage{reader, newDiskImage(reader.files, c.catalog, reader.keptVolumes())})
		}
	}
}

// withIndexed adds the remembered locations to the images of all disks, which have just been read.
func (c *diskChecker) withIndexed(disks diskImages) diskImages {
	all := slices.Clone(disks)
	for _, earlier := range c.indexed {
		if slices.Contains(c.readers, earlier.reader) {
			all = append(all, earlier.locations())
		}
	}
	return all
}

// locations returns an image of the records in coded sets that the disk has not dropped since. It has no shards.
func (e earlierImage) locations() *diskImage {
	d := &diskImage{server: e.reader.server, dir: e.reader.disk.Dir() + " (index)", entries: map[string][]*storedRecord{}, extents: map[extentID][]ais.VolumeID{}}
	gone := func(r *storedRecord) bool { return !r.in.Coded() || e.reader.image.ever.belowFloor(r) }
	for name, records := range e.image.entries {
		d.entries[name] = slices.DeleteFunc(slices.Clone(records), gone)
	}
	for id, volumes := range e.image.extents {
		d.extents[id] = slices.DeleteFunc(slices.Clone(volumes), func(v ais.VolumeID) bool { return !v.Coded() })
	}
	return d
}
