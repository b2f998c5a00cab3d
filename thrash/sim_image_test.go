//go:build simulation

package thrash

import (
	"encoding/binary"
	"maps"
	"path"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/testing/simulated"
	"github.com/ais/ais/volume/format"
)

// This file reads a disk as docs/internals/disk-format.md describes it. It uses the decoders of package format, and no
// index, claim or other state of a node.

// diskImage is what the volumes and shards of one disk hold.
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
	purges  []format.Purge
}

// storedRecord is an intact record in a volume, or the head of one in a location list.
type storedRecord struct {
	kind    format.Type
	slot    ais.Slot
	bucket  ais.BucketID
	name    string
	version ais.VersionID
	stamp   ais.Stamp
	lsn     ais.LSN
	value   ID
	extent  extentID   // of an extent
	parts   []extentID // of a commit
	in      ais.VolumeID
	end     int64          // in the volume
	fact    *format.System // of a system record
	listed  []storedRecord // of a location list
}

type extentID struct {
	write    ais.WriteID
	sequence uint32
}

func (r *storedRecord) sameKey(other *storedRecord) bool {
	return r.bucket == other.bucket && r.name == other.name && r.version == other.version
}

// storedFile is a volume or shard.
type storedFile struct {
	readAt  time.Time
	header  format.VolumeHeader // zero in a shard, or if it was never intact
	records []storedRecord
	shard   ais.VolumeID
	intact  bool // of a shard
}

// diskReader reads only the files of a disk that have changed.
type diskReader struct {
	server *server
	disk   *simulated.Disk
	heads  listHeads
	files  map[string]*storedFile
	image  *diskImage
}

func (d *diskReader) read() *diskImage {
	files := map[string]*storedFile{}
	changed := d.image == nil
	for _, name := range slices.Concat(filesOn(d.disk, "volumes", ".vol"), filesOn(d.disk, "shards", ".shard")) {
		f := d.files[name]
		if f == nil || !f.readAt.After(d.disk.ChangedAt(name)) {
			f = d.readFile(name)
			changed = true
		}
		files[name] = f
	}
	if changed || len(files) != len(d.files) {
		d.image = newDiskImage(files)
		d.image.server = d.server
		d.image.dir = d.disk.Dir()
	}
	d.files = files
	return d.image
}

// filesOn returns the paths of the files with a suffix in one of a mountpath's directories.
func filesOn(d *simulated.Disk, folder, suffix string) (files []string) {
	dir := path.Join(d.Dir(), ".ais", folder)
	names, _ := d.Content().List(dir) // a new disk has none
	for _, name := range names {
		if strings.HasSuffix(name, suffix) {
			files = append(files, dir+"/"+name)
		}
	}
	slices.Sort(files)
	return files
}

func (d *diskReader) readFile(name string) *storedFile {
	f := &storedFile{readAt: time.Now()}
	content, err := d.disk.Content().ReadFile(name)
	if err != nil { // it was removed just now
		return f
	}
	if id, isShard := strings.CutSuffix(path.Base(name), ".shard"); isShard {
		number, err := strconv.ParseUint(id, 16, 64)
		must(err)
		f.shard = ais.VolumeID(number)
		f.intact = shardIsIntact(content)
		return f
	}
	header, err := format.DecodeVolumeHeader(content[:min(len(content), format.HeaderSize)])
	if earlier := d.files[name]; err != nil && earlier != nil {
		header = earlier.header // a running node reads and appends without it
	}
	if header.Volume != 0 {
		f.header = header
		f.records = d.readRecords(&header, content)
	}
	return f
}

func shardIsIntact(content []byte) bool {
	const atSize, hashBytes, tailBytes = 40, 8, 24
	le := binary.LittleEndian
	hashed := func(b []byte) bool { return format.HashBlock(b[:len(b)-hashBytes]) == le.Uint64(b[len(b)-hashBytes:]) }
	if len(content) < format.HeaderSize || !hashed(content[:format.HeaderSize]) {
		return false
	}
	size := int(le.Uint64(content[atSize:]))
	blocks := (size + format.BlockSize - 1) / format.BlockSize
	if len(content) != format.HeaderSize+size+blocks*hashBytes+tailBytes {
		return false
	}
	table := content[format.HeaderSize+size:]
	for i, block := range slices.Collect(slices.Chunk(content[format.HeaderSize:][:size], format.BlockSize)) {
		if format.HashBlock(block) != le.Uint64(table[i*hashBytes:]) {
			return false
		}
	}
	return hashed(table)
}

func (d *diskReader) readRecords(volume *format.VolumeHeader, content []byte) (all []storedRecord) {
	for at := format.NextCandidate(content, min(format.HeaderSize, len(content))); at >= 0; {
		next := at + format.Align
		head, headLen, err := format.DecodeHead(content[at:], volume.PlaceID(), int64(at))
		end := at + headLen + int(head.Stored) + head.TableLen()
		if err == nil && end <= len(content) && format.VerifyPayload(&head, content[at+headLen:end]) == nil {
			r := recordOf(&head, volume.Volume)
			r.end = int64(end)
			d.readPayload(&r, content[at+headLen:][:head.Stored])
			all = append(all, r)
			next = at + int(head.Size())
		}
		at = format.NextCandidate(content, min(next, len(content)))
	}
	return all
}

func recordOf(head *format.Record, in ais.VolumeID) storedRecord {
	meta, err := format.DecodeMeta(head.Meta)
	must(err)
	r := storedRecord{kind: head.Type, slot: head.Slot, bucket: head.Bucket, name: string(head.Key), version: head.VersionID(&meta),
		stamp: head.Modified, lsn: head.LSN, extent: extentID{head.Write, head.Sequence}, in: in}
	if head.Flags&(format.FlagUploadCompleted|format.FlagUploadAborted) != 0 {
		r.kind = format.TypeUpload // this tombstone deletes no value
	}
	for _, pair := range meta.Attributes.User {
		if pair.Name == metaName {
			r.value, _ = parseID(pair.Value) // other objects have no obligation
		}
	}
	return r
}

func (d *diskReader) readPayload(r *storedRecord, payload []byte) {
	switch r.kind {
	case format.TypeCommit:
		parts, err := format.DecodeCommit(payload)
		must(err)
		for _, part := range parts {
			for sequence := range part.Extents {
				r.parts = append(r.parts, extentID{part.Write, sequence})
			}
		}
	case format.TypeSystem:
		fact, err := format.DecodeSystem(slices.Clone(payload))
		must(err)
		r.fact = &fact
		if fact.Kind == format.SystemPlaces {
			r.listed = d.heads.of(&fact, r.lsn)
		}
	}
}

// listHeads remembers the heads of all location lists, for the repaired lists that have none. Shards never change.
type listHeads map[shardPlace]storedRecord

type shardPlace struct {
	shard  ais.VolumeID
	offset uint32
}

func (known listHeads) of(list *format.System, lsn ais.LSN) (records []storedRecord) {
	if list.HasHeads {
		heads, err := list.DecodeHeads()
		must(err)
		for i := range heads {
			known[shardPlace{list.Volume, list.Places[i]}] = recordOf(&heads[i], list.Volume)
		}
	}
	for _, offset := range list.Places {
		if r, ok := known[shardPlace{list.Volume, offset}]; ok {
			r.lsn = lsn
			records = append(records, r)
		}
	}
	return records
}

// diskFacts are the system records of a disk that make other records invalid.
type diskFacts struct {
	limits map[ais.VolumeID]int64
	gone   map[ais.VolumeID]ais.LSN
	floors []*format.System
}

func newDiskImage(files map[string]*storedFile) *diskImage {
	d := &diskImage{entries: map[string][]*storedRecord{}, dropped: map[string][]*storedRecord{}, extents: map[extentID][]ais.VolumeID{},
		refers: map[ais.SetID]bool{}, shards: map[ais.VolumeID]bool{}}
	facts := diskFacts{limits: map[ais.VolumeID]int64{}, gone: map[ais.VolumeID]ais.LSN{}}
	var records []*storedRecord
	for _, f := range files {
		if f.shard != 0 {
			d.shards[f.shard] = f.intact
		}
		for i := range f.records {
			r := &f.records[i]
			d.node = ais.NodeID(f.header.Target)
			d.mountpath = f.header.Mountpath
			records = append(records, r)
			if r.fact != nil && r.fact.Kind == format.SystemLimit {
				facts.limits[r.fact.Volume] = int64(r.fact.Offset)
			}
		}
	}
	records = slices.DeleteFunc(records, func(r *storedRecord) bool {
		limit, limited := facts.limits[r.in]
		return limited && r.end > limit
	})
	for _, r := range records {
		if r.fact != nil {
			d.addFact(r, &facts)
		}
	}
	for _, r := range records {
		if facts.gone[r.in] != 0 {
			continue
		}
		d.add(r, &facts)
		for i := range r.listed {
			if r.lsn > facts.gone[r.fact.Volume] {
				d.add(&r.listed[i], &facts)
			}
		}
	}
	return d
}

func (d *diskImage) addFact(r *storedRecord, facts *diskFacts) {
	const versionMask = 1<<40 - 1 // the generation is above it
	switch fact := r.fact; fact.Kind {
	case format.SystemVolumeGone:
		facts.gone[fact.Volume] = max(facts.gone[fact.Volume], r.lsn)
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
	case r.kind != format.TypePut && r.kind != format.TypeCommit && r.kind != format.TypeTombstone:
	case dead:
		d.dropped[r.name] = append(d.dropped[r.name], r)
	default:
		d.entries[r.name] = append(d.entries[r.name], r)
	}
}

func (facts *diskFacts) belowFloor(r *storedRecord) bool {
	return slices.ContainsFunc(facts.floors, func(floor *format.System) bool {
		switch {
		case r.lsn >= floor.LSN:
			return false
		case floor.Kind == format.SystemNameFloor:
			return r.bucket == floor.Bucket && r.name == floor.Name && !floor.UpTo.Less(r.stamp)
		}
		return floor.Slots.Has(r.slot) && (floor.All || slices.Contains(floor.Buckets, r.bucket))
	})
}

// hasPurged reports whether the disk has recorded that a tombstone may go.
func (d *diskImage) hasPurged(tombstone *storedRecord) bool {
	return slices.ContainsFunc(d.purges, func(p format.Purge) bool {
		return p.From <= tombstone.slot && tombstone.slot <= p.To && !p.UpTo.Less(tombstone.stamp)
	})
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

// canRebuild reports whether enough shards of a set are intact to compute the others.
func (all diskImages) canRebuild(set ais.SetID) bool {
	data, parity, _ := set.Shape()
	intact := 0
	for i := range data + parity {
		if slices.ContainsFunc(all, func(d *diskImage) bool { return d.shards[set.Volume(i)] }) {
			intact++
		}
	}
	return intact >= data
}

// hasBytes reports whether the whole value of a record can be read.
func (all diskImages) hasBytes(r *storedRecord) bool {
	for _, part := range r.parts {
		if !slices.ContainsFunc(all, func(d *diskImage) bool { return slices.ContainsFunc(d.extents[part], all.canRead) }) {
			return false
		}
	}
	return all.canRead(r.in)
}
