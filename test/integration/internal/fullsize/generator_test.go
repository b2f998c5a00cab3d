package fullsize

import (
	"encoding/binary"
	"encoding/hex"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/internal/flow"
	"github.com/ais/ais/mountpath/shard"
	"github.com/ais/ais/mountpath/volume/format"
)

// generator makes up objects, and writes their metadata where the map of a stopped cluster has it.
type generator struct {
	view   *control.View
	disks  []*generatedDisk
	byNode map[ais.NodeID]*generatedDisk
	random *rand.Rand

	coded, copies bucket
	policy        ais.Policy // of coded

	spared *generatedDisk // if set, it gets no replica and no shard

	made inventory
}

// inventory counts what was generated.
type inventory struct {
	objects    int
	references int // of a disk to a data shard
	shards     int
}

// bucket has the disks of each slot that gets keys, the home first.
type bucket struct {
	id       ais.BucketID
	copies   int
	replicas [][]*generatedDisk
}

// newGenerator returns one whose keys have only the first of the slots.
func newGenerator(t testing.TB, view *control.View, nodes []*node, slots int) *generator {
	g := &generator{view: view, byNode: map[ais.NodeID]*generatedDisk{}, random: rand.New(rand.NewPCG(1, 1))}
	for _, n := range nodes {
		d := newGeneratedDisk(t, n)
		g.disks = append(g.disks, d)
		g.byNode[d.identity.node()] = d
	}
	g.coded, g.policy = g.bucket(t, codedBucket, slots)
	g.copies, _ = g.bucket(t, copiesBucket, slots)
	return g
}

func (g *generator) bucket(t testing.TB, name string, slots int) (bucket, ais.Policy) {
	stored, ok := g.view.Bucket(name)
	if !ok {
		t.Fatal("the control state lacks the bucket", name)
	}
	b := bucket{id: stored.ID, copies: g.view.Copies(stored), replicas: make([][]*generatedDisk, slots)}
	for slot := range b.replicas {
		for _, id := range g.view.Map().Group(ais.Slot(slot), b.copies) {
			b.replicas[slot] = append(b.replicas[slot], g.byNode[id])
		}
	}
	return b, g.view.Policy(stored)
}

// object is a generated object. Its record has no type and no payload yet.
type object struct {
	format.Record
	replicas []*generatedDisk
}

func anywhere([]*generatedDisk) bool { return true }

// newObject tries keys that begin with a number until one has suitable replicas.
func (g *generator) newObject(b *bucket, number int, size int64, suits func(replicas []*generatedDisk) bool) object {
	key := fmt.Appendf(make([]byte, 0, 32), "%08x/", number)
	prefix := len(key)
	seed := uint64(g.view.Cluster().HashSeed)
	for {
		var suffix [8]byte
		binary.LittleEndian.PutUint64(suffix[:], g.random.Uint64())
		key = hex.AppendEncode(key[:prefix], suffix[:])
		slot := cmap.SlotOf(seed, b.id, string(key))
		if int(slot) < len(b.replicas) && suits(b.replicas[slot]) && !slices.Contains(b.replicas[slot], g.spared) {
			return g.stamp(b, format.Record{Bucket: b.id, Slot: slot, Key: key, Logical: format.LogicalLen(size)})
		}
	}
}

// stamp completes a record as its home would.
func (g *generator) stamp(b *bucket, r format.Record) object {
	replicas := b.replicas[r.Slot]
	home := replicas[0]
	m := g.view.Map()
	meta := format.Meta{ModifiedUnix: time.Now().UnixMilli()}
	binary.LittleEndian.PutUint64(meta.Attributes.ETag.Sum[:], g.random.Uint64())
	binary.LittleEndian.PutUint64(meta.Attributes.ETag.Sum[8:], g.random.Uint64())
	r.Flags = format.FlagNullVersion
	r.Meta = format.AppendMeta(nil, &meta)
	r.Modified = ais.MakeStamp(uint16(m.Generation()), uint64(m.Version()), home.identity.Epoch, home.next())
	r.Write = home.newWrite()
	for _, d := range replicas {
		d.watermarks[slotLog{r.Slot, b.copies}] = r.Modified
	}
	g.made.objects++
	return object{r, replicas}
}

func (d *generatedDisk) newWrite() ais.WriteID {
	return ais.MakeWriteID(d.identity.Target, d.identity.Epoch, d.next())
}

// newPart returns the extents of one write of an object.
func (g *generator) newPart(o *object, size int64, count int) (format.CommitPart, []format.Record) {
	each := uint64(size) / uint64(count)
	part := format.CommitPart{Write: o.replicas[0].newWrite(), Extents: uint32(count), ExtentSize: uint32(each), Size: uint64(size)}
	var extents []format.Record
	for sequence := range part.Extents {
		extents = append(extents, format.Record{Type: format.TypeExtent, Slot: o.Slot, Bucket: o.Bucket, Write: part.Write,
			Sequence: sequence, Stored: format.StoredLen(each), Logical: format.LogicalLen(each), PayloadHash: g.random.Uint64()})
	}
	return part, extents
}

// commit writes the COMMIT record of an object to its replicas.
func (o *object) commit(parts ...format.CommitPart) {
	o.Type = format.TypeCommit
	payload := format.AppendCommit(nil, parts)
	for _, d := range o.replicas {
		d.metadata.add(o.Record, payload)
	}
}

func (g *generator) newSet() ais.SetID {
	for {
		set := ais.MakeSetID(g.random.Uint64(), g.policy.Data, g.policy.Parity)
		if g.spared == nil || !slices.Contains(g.view.Map().Holders(set), g.spared.identity.node()) {
			return set
		}
	}
}

func (g *generator) refer(d *generatedDisk, volume ais.VolumeID, records []placed) {
	d.refer(volume, records)
	g.made.references++
}

// store gives the shards of a set to their holders.
func (g *generator) store(set ais.SetID, bodyBytes int64) {
	for i, id := range g.view.Map().Holders(set) {
		d := g.byNode[id]
		d.shards = append(d.shards, shard.Header{Volume: set.Volume(i), Size: roundUp(bodyBytes, shard.Align)})
		g.made.shards++
	}
}

// finish writes what is left.
func (g *generator) finish(t testing.TB) inventory {
	for _, d := range g.disks {
		d.metadata.seal()
		d.extents.seal()
		must(t, d.writeWatermarks())
	}
	failures := flow.Map(len(g.disks), len(g.disks), func(i int) error { return writeShards(g.disks[i].node, g.disks[i].shards) })
	must(t, errors.Join(failures...))
	return g.made
}
