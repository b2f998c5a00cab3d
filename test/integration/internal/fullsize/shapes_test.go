package fullsize

import (
	"fmt"
	"slices"

	"github.com/ais/ais"
	"github.com/ais/ais/mountpath/volume/format"
)

const (
	partsOfUpload = 16
	// setsForEachVolume keeps the replicated volumes of the largest cluster below those of one full disk.
	setsForEachVolume = 20
)

// codedShapes each generate some sets.
var codedShapes = map[string]func(g *generator, sets int){
	"small": (*generator).smallObjects,
	"large": (*generator).largeObjects,
	"parts": (*generator).uploads,
}

// shapes is what a cluster holds.
type shapes struct {
	coded  []string
	copies bool
}

func parseShapes(names []string) (s shapes, err error) {
	for _, name := range names {
		switch {
		case name == "copies":
			s.copies = true
		case codedShapes[name] != nil:
			s.coded = append(s.coded, name)
		default:
			return s, fmt.Errorf("unknown shape %q: want small, large, parts or copies", name)
		}
	}
	return s, nil
}

// generate divides some sets equally among the coded shapes.
func (s shapes) generate(g *generator, sets int) {
	for i, name := range s.coded {
		codedShapes[name](g, (sets+i)/len(s.coded))
	}
	if s.copies {
		g.replicatedObjects(sets / setsForEachVolume)
	}
}

// smallObjects generates sets of 1 GiB, as the ec job makes them of objects of 100 KiB.
func (g *generator) smallObjects(sets int) {
	for number := range sets {
		set, bodyBytes := g.mixedSet(number)
		g.store(set, bodyBytes)
	}
}

// mixedSet generates the records of a set that mixes the slots of one home, so that all disks refer to each data shard.
// A shard has the fewest objects that achieve that, and they are large enough to fill it.
func (g *generator) mixedSet(number int) (set ais.SetID, bodyBytes int64) {
	set = g.newSet()
	home := g.disks[number%len(g.disks)]
	for i := range g.policy.Data {
		lists := map[*generatedDisk][]placed{}
		end := int64(format.HeaderSize)
		for _, o := range g.coveringObjects(number, home, gib/int64(g.policy.Data)) {
			o.Type = format.TypePut
			o.Stored = format.StoredLen(o.Logical)
			o.PayloadHash = g.random.Uint64()
			for _, d := range o.replicas {
				lists[d] = append(lists[d], placed{o.Record, end})
			}
			end += o.Size()
		}
		for d, list := range lists {
			g.refer(d, set.Volume(i), list)
		}
		bodyBytes = end - format.HeaderSize
	}
	return set, bodyBytes
}

// coveringObjects returns objects of one home, of so many bytes together, of which every disk has a replica.
func (g *generator) coveringObjects(number int, home *generatedDisk, bytes int64) (objects []object) {
	others := len(g.coded.replicas[0]) - 1
	lacking := slices.DeleteFunc(slices.Clone(g.disks), func(d *generatedDisk) bool { return d == home })
	count := 1
	if others > 0 {
		count = (len(lacking) + others - 1) / others
	}
	for range count {
		wanted := min(others, len(lacking))
		o := g.newObject(&g.coded, number, bytes/int64(count), func(replicas []*generatedDisk) bool {
			return replicas[0] == home && countShared(replicas, lacking) == wanted
		})
		lacking = slices.DeleteFunc(lacking, func(d *generatedDisk) bool { return slices.Contains(o.replicas, d) })
		objects = append(objects, o)
	}
	return objects
}

func countShared(a, b []*generatedDisk) (count int) {
	for _, d := range a {
		if slices.Contains(b, d) {
			count++
		}
	}
	return count
}

// largeObjects generates objects of 64 MiB that were coded on arrival. Each has 4 extents instead of 32.
func (g *generator) largeObjects(sets int) {
	const size = 64 * mib
	for number := range sets {
		o := g.newObject(&g.coded, number, size, anywhere)
		o.commit(g.stripedPart(&o, size))
	}
}

// uploads generates objects whose parts of 8 MiB were coded on arrival.
func (g *generator) uploads(sets int) {
	const size = 8 * mib
	for number := 0; number < sets; number += partsOfUpload {
		parts := make([]format.CommitPart, min(partsOfUpload, sets-number))
		o := g.newObject(&g.coded, number, int64(len(parts))*size, anywhere)
		for i := range parts {
			parts[i] = g.stripedPart(&o, size)
			parts[i].Number = uint32(i + 1)
		}
		o.commit(parts...)
	}
}

// stripedPart generates a write of four extents in a set of its own.
func (g *generator) stripedPart(o *object, size int64) format.CommitPart {
	const stripe = ais.ShardsMax - 1 // in place of the number of a shard
	part, extents := g.newPart(o, size, 4)
	var list []placed
	end := int64(format.HeaderSize)
	for _, extent := range extents {
		list = append(list, placed{extent, end})
		end += extent.Size()
	}
	set := g.newSet()
	for _, d := range o.replicas {
		g.refer(d, set.Volume(stripe), list)
	}
	g.store(set, (end-format.HeaderSize)/int64(g.policy.Data))
	return part
}

// replicatedObjects fills sparse volumes of 1 GiB. Each has 4 extents instead of 512.
func (g *generator) replicatedObjects(volumes int) {
	const size = gib / 4
	for number := range volumes * (gib / size) / len(g.copies.replicas[0]) {
		o := g.newObject(&g.copies, number, size, anywhere)
		part, extents := g.newPart(&o, size, 1)
		for _, d := range o.replicas {
			d.extents.addSparse(extents[0])
		}
		o.commit(part)
	}
}
