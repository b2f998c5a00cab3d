package fullsize

import (
	"fmt"
	"syscall"
	"testing"
)

// A disk of 16 TB that is 70 % full, in a cluster of six nodes with twelve disks each.
const (
	disksOfNode      = 12
	referencesOfDisk = 1_700_000
	volumesOfDisk    = 10_400
	// referringDisks refer to each set there: the one of its home, and those of the other nodes.
	referringDisks = 1 + (clusterNodes-1)*disksOfNode
)

// benchmarkCodedDisk gives one disk its references and its number of shard files. Those files make up whole sets, so
// that none is rebuilt. The other sets would be on other disks, and are missing.
func benchmarkCodedDisk(b *testing.B) {
	benchmarkDisk(b, "one disk, ec=4+2: references", referencesOfDisk, func(g *generator, references int) {
		for number := range references / dataShards {
			set, bodyBytes := g.mixedSet(number)
			if number%referringDisks == 0 {
				g.store(set, bodyBytes/entryCopies) // the owner would take the absent replicas for garbage
			}
		}
	})
}

func benchmarkCopiesDisk(b *testing.B) {
	benchmarkDisk(b, "one disk, copies=2: volumes", volumesOfDisk, (*generator).replicatedObjects)
}

func benchmarkDisk(b *testing.B, title string, full int, generate func(g *generator, count int)) {
	count := int(float64(full) * *diskShare)
	smaller := measureDisk(b, count/10, generate)
	larger := measureDisk(b, count, generate)
	printJudged(b, title, smaller, larger)
}

// measureDisk measures a node that has one disk, and is a cluster by itself. It asks nothing that needs other disks.
func measureDisk(b *testing.B, count int, generate func(g *generator, count int)) *column {
	c := startSeed(b, 1, codedPolicy)
	defer c.remove(b)
	p := c.populate(b, program(b), slotsOfDisk, func(g *generator) { generate(g, count) })
	figures := newColumn(fmt.Sprint(count))
	c.addFiles(b, figures)
	figures.add(row{name: "an index rebuild, s (once)"}, p.rebuildTime.Seconds())
	figures.add(row{name: "an index rebuild, CPU s"}, p.rebuildCPU.Seconds())
	figures.add(row{name: "an index rebuild, peak MiB"}, float64(p.rebuildMemory)/mib)
	for round := range *rounds {
		stop(syscall.SIGTERM, c.last())
		c.measureStart(b, figures, syscall.SIGTERM)
		c.awaitSettled(b)
		c.awaitCalm(b)
		c.addIdleCPU(figures, c.idle(b))
		c.measureProbes(b, figures)
		heapBytes := c.measureHeap(b, figures)
		figures.add(row{name: "twelve such heaps and full caches, MiB", most: memoryBudget / mib}, (disksOfNode*heapBytes+memoryBudget/4)/mib)

		c.put(b, objects{name: fmt.Sprint("round", round), count: 200, size: kib, spread: count / dataShards})
		stop(syscall.SIGKILL, c.last())
		c.measureStart(b, figures, syscall.SIGKILL)
		progress(b, "finished round %d", round+1)
	}
	c.awaitSettled(b)
	c.checkUntouched(b, p)
	figures.log(b)
	return figures
}
