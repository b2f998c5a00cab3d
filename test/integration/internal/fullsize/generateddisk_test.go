package fullsize

import (
	"encoding/binary"
	"encoding/json"
	"os"
	"testing"

	"github.com/zeebo/xxh3"

	"github.com/ais/ais"
	"github.com/ais/ais/mountpath/shard"
	"github.com/ais/ais/mountpath/volume/format"
)

// identity is a part of the identity file of a mountpath.
type identity struct {
	Cluster   ais.ClusterID
	Target    ais.TargetID
	Mountpath ais.MountpathID
	Epoch     ais.Epoch
}

func (i identity) node() ais.NodeID { return ais.NodeID(i.Target) }

func (n *node) identity(t testing.TB) (id identity) {
	text, err := os.ReadFile(n.data("identity"))
	must(t, err)
	must(t, json.Unmarshal(text, &id))
	return id
}

// generatedDisk takes what the last process of a stopped node could have written.
type generatedDisk struct {
	node     *node
	identity identity
	counter  uint64 // for all kinds of ids, far above those that the process has used

	metadata volumeSeries // location lists and COMMIT records
	extents  volumeSeries // sparse
	shards   []shard.Header

	watermarks map[slotLog]ais.Stamp
}

// slotLog names the entries of a slot that have one copy count.
type slotLog struct {
	slot   ais.Slot
	copies int
}

func newGeneratedDisk(t testing.TB, n *node) *generatedDisk {
	d := &generatedDisk{node: n, identity: n.identity(t), counter: 1 << 32, watermarks: map[slotLog]ais.Stamp{}}
	d.metadata = volumeSeries{t: t, disk: d, class: format.ClassSmall, full: 256 * mib}
	d.extents = volumeSeries{t: t, disk: d, class: format.ClassLarge, full: gib}
	return d
}

func (d *generatedDisk) next() uint64 {
	d.counter++
	return d.counter
}

// placed is a record at its offset in a data shard.
type placed struct {
	format.Record
	offset int64
}

// refer writes a location list for records of one data shard, in the order of their offsets.
func (d *generatedDisk) refer(volume ais.VolumeID, records []placed) {
	list := format.System{Kind: format.SystemPlaces, Volume: volume, Bucket: records[0].Bucket}
	var heads []format.Record
	for _, r := range records {
		heads = append(heads, r.Record)
		list.Places = append(list.Places, uint32(r.offset/format.Align))
		list.End = uint32((r.offset + r.Size()) / format.Align)
	}
	list.SetHeads(heads)
	payload := format.AppendSystem(nil, &list)
	d.metadata.add(format.Record{Type: format.TypeSystem, Logical: format.LogicalLen(len(payload))}, payload)
}

// writeWatermarks marks all entries as committed. A home would otherwise send their payload to the other replicas.
func (d *generatedDisk) writeWatermarks() error {
	const noFloor = 0
	var entries []byte
	for log, stamp := range d.watermarks {
		entries = binary.LittleEndian.AppendUint16(entries, uint16(log.slot))
		entries = append(entries, byte(log.copies))
		entries = binary.LittleEndian.AppendUint64(entries, noFloor)
		entries = append(entries, stamp[:]...)
	}
	hash := binary.LittleEndian.AppendUint64(nil, xxh3.Hash(entries))
	return os.WriteFile(d.node.data("watermarks"), append(hash, entries...), 0o600)
}
