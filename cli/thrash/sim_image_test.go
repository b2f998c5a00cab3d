//go:build simulation

package thrash

import (
	"maps"
	"slices"

	"github.com/ais/ais"
	"github.com/ais/ais/mountpath/volume/format"
)

// diskImage is what the volumes and shards of one disk would hold after a power loss.
type diskImage struct {
	server    *server
	dir       string
	node      ais.NodeID // 0 if the disk has no volume
	mountpath ais.MountpathID
	settled   ais.MapVersion // the newest settled map whose drops are done

	entries map[string][]*storedRecord // by name: the values and tombstones that an index rebuild would find
	dropped map[string][]*storedRecord // those below a floor
	extents map[extentID][]ais.VolumeID
	refers  map[ais.SetID]bool
	shards  map[ais.VolumeID]bool // true: intact
	emptied []*storedRecord       // in volumes that wait for their removal; an index rebuild would still read them
	purges  []format.Purge
	volumes []ais.VolumeID
	facts   diskFacts
	ever    diskFacts // has the floors and notices of earlier images too
}

// diskFacts are the system records of a disk that make other records invalid.
type diskFacts struct {
	limits map[ais.VolumeID]int64
	gone   map[ais.VolumeID]ais.LSN
	floors []*format.System
	// notices has the volume in which each record of gone lies.
	notices map[ais.VolumeID]ais.VolumeID
}

// newDiskImage leaves out the records of emptied volumes. One that is kept for a backup can outlast its notice.
func newDiskImage(files map[string]*storedFile, known *catalog, kept map[ais.VolumeID]bool) *diskImage {
	d := &diskImage{entries: map[string][]*storedRecord{}, dropped: map[string][]*storedRecord{}, extents: map[extentID][]ais.VolumeID{},
		refers: map[ais.SetID]bool{}, shards: map[ais.VolumeID]bool{}}
	facts := diskFacts{limits: map[ais.VolumeID]int64{}, gone: map[ais.VolumeID]ais.LSN{}, notices: map[ais.VolumeID]ais.VolumeID{}}
	var records []*storedRecord
	for _, f := range files {
		if f.shard != 0 {
			d.shards[f.shard] = f.intact
		}
		if f.header.Volume != 0 {
			d.node = ais.NodeID(f.header.Target)
			d.mountpath = f.header.Mountpath
			d.volumes = append(d.volumes, f.header.Volume)
		}
		for _, r := range f.records {
			records = append(records, r)
			if r.fact != nil && r.fact.Kind == format.SystemLimit {
				facts.limits[r.fact.Volume] = int64(r.fact.Offset)
			}
		}
	}
	records = slices.DeleteFunc(records, facts.beyondLimit)
	for _, r := range records {
		if r.fact != nil {
			d.addFact(r, &facts)
		}
	}
	for _, r := range records {
		if facts.gone[r.in] != 0 || kept[r.in] {
			d.emptied = append(d.emptied, r)
			continue
		}
		d.add(r, &facts)
		for _, listed := range known.listedBy(r) {
			if r.lsn > facts.gone[r.fact.Volume] {
				d.add(listed, &facts)
			}
		}
	}
	d.facts = facts
	return d
}

func (d *diskImage) addFact(r *storedRecord, facts *diskFacts) {
	const versionMask = 1<<40 - 1 // the generation is above it
	switch fact := r.fact; fact.Kind {
	case format.SystemVolumeGone:
		if r.lsn >= facts.gone[fact.Volume] {
			facts.gone[fact.Volume] = r.lsn
			facts.notices[fact.Volume] = r.in
		}
	case format.SystemFloors, format.SystemNameFloor:
		facts.floors = append(facts.floors, fact)
	case format.SystemPurges:
		d.purges = append(d.purges, fact.Purges...)
	case format.SystemSettled:
		d.settled = max(d.settled, fact.Version&versionMask)
	}
}

func (d *diskImage) add(r *storedRecord, facts *diskFacts) {
	dead := facts.belowFloor(r)
	if r.in.Coded() && !dead {
		set, _ := r.in.Shard()
		d.refers[set] = true
	}
	switch {
	case r.kind == format.TypeExtent: // it lives as long as an entry names it
		d.extents[r.extent] = append(d.extents[r.extent], r.in)
	case !r.isEntry():
	case dead:
		d.dropped[r.name] = append(d.dropped[r.name], r)
	default:
		d.entries[r.name] = append(d.entries[r.name], r)
	}
}

func (facts *diskFacts) beyondLimit(r *storedRecord) bool {
	limit, limited := facts.limits[r.in]
	return limited && r.end > limit
}

func (facts *diskFacts) belowFloor(r *storedRecord) bool {
	return slices.ContainsFunc(facts.floors, func(floor *format.System) bool {
		switch {
		case r.lsn >= floor.LSN:
			return false
		case floor.Kind == format.SystemNameFloor:
			meant := !floor.OfVersion || r.isEntry() && r.version == floor.VersionID
			return meant && r.bucket == floor.Bucket && r.name == floor.Name && !floor.UpTo.Less(r.stamp)
		}
		return floor.Slots.Has(r.slot) && (floor.All || slices.Contains(floor.Buckets, r.bucket))
	})
}

// lostItsNotice reports whether a record is valid only because the release of its shard has vanished from a volume that
// is still there. ais removes such a notice only with its volume, so damage has done that.
func (d *diskImage) lostItsNotice(r *storedRecord) bool {
	return r.in.Coded() && r.lsn <= d.ever.gone[r.in] && slices.Contains(d.volumes, d.ever.notices[r.in])
}

// hasPurged reports whether the disk has recorded that a tombstone may go.
func (d *diskImage) hasPurged(tombstone *storedRecord) bool {
	return slices.ContainsFunc(d.purges, func(p format.Purge) bool {
		return p.From <= tombstone.slot && tombstone.slot <= p.To && !p.UpTo.Less(tombstone.stamp)
	})
}

// current reports whether the disk has no newer record of the same key.
func (d *diskImage) current(r *storedRecord) bool {
	return !slices.ContainsFunc(d.entries[r.name], func(other *storedRecord) bool { return r.sameKey(other) && r.stamp.Less(other.stamp) })
}

// hasParts reports whether the disk has each extent of a record, or its location.
func (d *diskImage) hasParts(r *storedRecord) bool {
	return !slices.ContainsFunc(r.parts, func(part extentID) bool { return len(d.extents[part]) == 0 })
}

func (d *diskImage) String() string { return d.server.name() + d.dir }

// diskImages are several disks at one moment.
type diskImages []*diskImage

func (all diskImages) where(keep func(*diskImage) bool) diskImages {
	return slices.DeleteFunc(slices.Clone(all), func(d *diskImage) bool { return !keep(d) })
}

func (all diskImages) on(s *server) diskImages {
	return all.where(func(d *diskImage) bool { return d.server == s })
}

// without returns the disks as they would be if no shard of a set were left.
func (all diskImages) without(set ais.SetID) (rest diskImages) {
	for _, d := range all {
		changed := *d
		changed.shards = maps.Clone(d.shards)
		for i := range ais.ShardsMax {
			delete(changed.shards, set.Volume(i))
		}
		rest = append(rest, &changed)
	}
	return rest
}

// newest returns the newest record of a key, or nil.
func (all diskImages) newest(key *storedRecord) (newest *storedRecord) {
	for _, d := range all {
		for _, r := range d.entries[key.name] {
			if r.sameKey(key) && (newest == nil || newest.stamp.Less(r.stamp)) {
				newest = r
			}
		}
	}
	return newest
}

// canRead reports whether the records that were found in a volume or data shard can be read.
func (all diskImages) canRead(v ais.VolumeID) bool {
	if !v.Coded() || slices.ContainsFunc(all, func(d *diskImage) bool { return d.shards[v] }) {
		return true
	}
	set, _ := v.Shard()
	return all.canRebuild(set)
}

// isComplete reports whether a volume is a local one, or belongs to a set whose shards are all intact.
func (all diskImages) isComplete(v ais.VolumeID) bool {
	if !v.Coded() {
		return true
	}
	set, _ := v.Shard()
	data, parity, _ := set.Shape()
	return all.intactShards(set) == data+parity
}

// canRebuild reports whether enough shards of a set are intact to compute the others.
func (all diskImages) canRebuild(set ais.SetID) bool {
	data, _, _ := set.Shape()
	return all.intactShards(set) >= data
}

func (all diskImages) intactShards(set ais.SetID) (count int) {
	data, parity, _ := set.Shape()
	for i := range data + parity {
		if slices.ContainsFunc(all, func(d *diskImage) bool { return d.shards[set.Volume(i)] }) {
			count++
		}
	}
	return count
}

// hasBytes reports whether the whole value of a record is in volumes that are good enough.
func (all diskImages) hasBytes(r *storedRecord, good func(ais.VolumeID) bool) bool {
	for _, part := range r.parts {
		if !slices.ContainsFunc(all, func(d *diskImage) bool { return slices.ContainsFunc(d.extents[part], good) }) {
			return false
		}
	}
	return good(r.in)
}
