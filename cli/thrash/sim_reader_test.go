//go:build simulation

package thrash

import (
	"encoding/binary"
	"maps"
	"path"
	"slices"
	"strconv"
	"strings"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/disk"
	"github.com/ais/ais/mountpath/volume/format"
	"github.com/ais/ais/test/simulated"
)

// This file reads a disk as docs/internals/disk-format.md describes it, and only what a power loss is sure to leave. It
// uses the decoders of package format, and no index, claim or other state of a node.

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
	end     int64           // in the volume
	fact    *format.System  // of a system record
	listed  []*storedRecord // of a location list; see catalog.listedBy
}

type extentID struct {
	write    ais.WriteID
	sequence uint32
}

// isEntry reports whether the record gives its key a value, or deletes it.
func (r *storedRecord) isEntry() bool {
	return r.kind == format.TypePut || r.kind == format.TypeCommit || r.kind == format.TypeTombstone
}

func (r *storedRecord) sameKey(other *storedRecord) bool {
	return r.bucket == other.bucket && r.name == other.name && r.version == other.version
}

// storedFile is a volume or shard. It never changes.
type storedFile struct {
	content *disk.Synced
	header  format.VolumeHeader // zero in a shard, or if it was never intact
	records []*storedRecord     // by offset
	shard   ais.VolumeID
	intact  bool // of a shard
}

// diskReader reads only what has changed on a disk.
type diskReader struct {
	server  *server
	disk    *simulated.Disk
	catalog *catalog

	folders map[string]map[string]*disk.Synced
	files   map[string]*storedFile
	changed bool // since image was made
	image   *diskImage
	ever    diskFacts // the floors and notices that it has seen; damage may have destroyed some since
}

func newDiskReader(s *server, d *simulated.Disk, known *catalog) *diskReader {
	return &diskReader{server: s, disk: d, catalog: known, folders: map[string]map[string]*disk.Synced{}, files: map[string]*storedFile{}, changed: true}
}

// refresh brings the files up to date.
func (d *diskReader) refresh() {
	d.refreshFolder("volumes", ".vol", d.readVolume)
	d.refreshFolder("shards", ".shard", readShard)
}

func (d *diskReader) refreshFolder(folder, suffix string, read func(name string, content *disk.Synced, earlier *storedFile) *storedFile) {
	before := d.folders[folder]
	now := d.disk.Content().SyncedFiles(path.Join(d.disk.Dir(), ".ais", folder), before)
	if maps.Equal(before, now) {
		return
	}
	d.folders[folder] = now
	d.changed = true
	for name := range before {
		if now[name] == nil {
			delete(d.files, name)
		}
	}
	for name, content := range now {
		if content != before[name] && strings.HasSuffix(name, suffix) {
			d.files[name] = read(name, content, d.files[name])
			d.catalog.noteHolder(d.files[name], d.server)
		}
	}
}

// read returns the image of the files as of the last refresh.
func (d *diskReader) read() *diskImage {
	if d.changed {
		d.changed = false
		d.image = newDiskImage(d.files, d.catalog, d.keptVolumes())
		d.image.server = d.server
		d.image.dir = d.disk.Dir()
		d.noteFloors(d.image.facts.floors)
		d.noteNotices(&d.image.facts)
		d.image.ever = d.ever
	}
	return d.image
}

// keptVolumes returns those that have a .wait file.
func (d *diskReader) keptVolumes() map[ais.VolumeID]bool {
	kept := map[ais.VolumeID]bool{}
	for name, f := range d.files {
		if d.folders["volumes"][strings.TrimSuffix(name, ".vol")+".wait"] != nil {
			kept[f.header.Volume] = true
		}
	}
	return kept
}

func (d *diskReader) noteFloors(floors []*format.System) {
	for _, floor := range floors {
		if !slices.ContainsFunc(d.ever.floors, func(known *format.System) bool { return known.LSN == floor.LSN && known.Name == floor.Name }) {
			d.ever.floors = append(d.ever.floors, floor)
		}
	}
}

func (d *diskReader) noteNotices(now *diskFacts) {
	if d.ever.gone == nil {
		d.ever.gone = map[ais.VolumeID]ais.LSN{}
		d.ever.notices = map[ais.VolumeID]ais.VolumeID{}
	}
	maps.Copy(d.ever.gone, now.gone)
	maps.Copy(d.ever.notices, now.notices)
}

// find returns a record in a volume or location list, valid or not, or nil. Unlike read, it is cheap enough for each write.
func (d *diskReader) find(wanted func(*storedRecord) bool) *storedRecord {
	for _, f := range d.files {
		for _, r := range f.records {
			if wanted(r) {
				return r
			}
			listed := d.catalog.listedBy(r)
			if i := slices.IndexFunc(listed, wanted); i >= 0 {
				return listed[i]
			}
		}
	}
	return nil
}

// each visits all records that find would look at.
func (d *diskReader) each(visit func(*storedRecord)) {
	d.find(func(r *storedRecord) bool {
		visit(r)
		return false
	})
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

func readShard(name string, content *disk.Synced, earlier *storedFile) *storedFile {
	if earlier != nil && earlier.content.Size() == content.Size() && earlier.content.CommonPrefix(content) == content.Size() {
		return earlier
	}
	number, err := strconv.ParseUint(strings.TrimSuffix(name, ".shard"), 16, 64)
	must(err)
	return &storedFile{content: content, shard: ais.VolumeID(number), intact: shardIsIntact(content.Bytes(0, content.Size()))}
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

func (d *diskReader) readVolume(_ string, content *disk.Synced, earlier *storedFile) *storedFile {
	f := &storedFile{content: content}
	if earlier != nil && earlier.header.Volume != 0 {
		f.header = earlier.header // a running node reads and appends without it
		unchanged := earlier.content.CommonPrefix(content)
		f.records = slices.DeleteFunc(slices.Clone(earlier.records), func(r *storedRecord) bool { return r.end > unchanged })
	} else {
		header, err := format.DecodeVolumeHeader(content.Bytes(0, format.HeaderSize))
		if err != nil {
			return f
		}
		f.header = header
	}
	from := int64(format.HeaderSize)
	if len(f.records) > 0 {
		from = f.records[len(f.records)-1].end
	}
	f.records = append(f.records, d.readRecords(&f.header, content.Bytes(from, content.Size()), from)...)
	return f
}

// readRecords returns the intact records in the end of a volume, which begins at the offset base.
func (d *diskReader) readRecords(volume *format.VolumeHeader, content []byte, base int64) (all []*storedRecord) {
	for at := format.NextCandidate(content, 0); at >= 0; {
		next := at + format.Align
		head, headLen, err := format.DecodeHead(content[at:], volume.PlaceID(), base+int64(at))
		end := at + headLen + int(head.Stored) + head.TableLen()
		padded := at + int(head.Size()) // a record is torn even if only its padding is missing
		if err == nil && padded <= len(content) && format.VerifyPayload(&head, content[at+headLen:end]) == nil {
			r := d.catalog.recordOf(&head, volume.Volume)
			r.end = base + int64(padded)
			d.readPayload(&r, content[at+headLen:][:head.Stored])
			all = append(all, &r)
			next = padded
		}
		at = format.NextCandidate(content, min(next, len(content)))
	}
	return all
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
		if fact.Kind == format.SystemPlaces && fact.HasHeads {
			d.catalog.addHeads(&fact)
		}
	}
}

// catalog is what the disks of a cluster have shown so far, and what never changes.
type catalog struct {
	slots map[string]ais.Slot         // by name
	heads map[shardPlace]storedRecord // for the repaired location lists, which have none

	holders map[ais.VolumeID][]*server // that have ever had each shard intact
	freed   map[ais.SetID]bool         // by some holder
}

type shardPlace struct {
	shard  ais.VolumeID
	offset uint32
}

func newCatalog() *catalog {
	return &catalog{slots: map[string]ais.Slot{}, heads: map[shardPlace]storedRecord{},
		holders: map[ais.VolumeID][]*server{}, freed: map[ais.SetID]bool{}}
}

func (c *catalog) noteHolder(f *storedFile, s *server) {
	if f.intact && !slices.Contains(c.holders[f.shard], s) {
		c.holders[f.shard] = append(c.holders[f.shard], s)
	}
}

func (c *catalog) recordOf(head *format.Record, in ais.VolumeID) storedRecord {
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
	if r.isEntry() {
		c.slots[r.name] = r.slot
	}
	return r
}

func (c *catalog) addHeads(list *format.System) {
	heads, err := list.DecodeHeads()
	must(err)
	for i := range heads {
		c.heads[shardPlace{list.Volume, list.Places[i]}] = c.recordOf(&heads[i], list.Volume)
	}
}

// listedBy returns the records that a location list names, as far as their heads are known.
func (c *catalog) listedBy(list *storedRecord) []*storedRecord {
	if list.fact == nil || list.fact.Kind != format.SystemPlaces || len(list.listed) == len(list.fact.Places) {
		return list.listed
	}
	list.listed = nil
	for _, offset := range list.fact.Places {
		if r, ok := c.heads[shardPlace{list.fact.Volume, offset}]; ok {
			r.lsn = list.lsn
			list.listed = append(list.listed, &r)
		}
	}
	return list.listed
}
