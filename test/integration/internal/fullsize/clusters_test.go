package fullsize

import (
	"fmt"
	"testing"
)

const (
	clusterNodes = 6
	dataShards   = 4
	parityShards = 2
	entryCopies  = parityShards + 1
	codedPolicy  = "ec=4+2"
)

func benchmarkClusters(b *testing.B, held shapes) {
	smaller := measureGenerated(b, fmt.Sprint(*sets/10, " sets"), held, *sets/10)
	larger := measureGenerated(b, fmt.Sprint(*sets, " sets"), held, *sets)
	printJudged(b, "six nodes: "+*shapeNames, smaller, larger)
}

func measureGenerated(b *testing.B, title string, held shapes, sets int) *column {
	c := startSeed(b, clusterNodes, codedPolicy)
	defer c.remove(b)
	p := c.populate(b, program(b), slotsOfDisk*clusterNodes/entryCopies, func(g *generator) { held.generate(g, sets) })
	figures := newColumn(title)
	figures.add(row{name: "references of a node to data shards"}, float64(p.references)/clusterNodes)
	c.measureRounds(b, figures, sets/max(1, len(held.coded)))
	c.checkUntouched(b, p)
	figures.log(b)
	return figures
}

// benchmarkFilled checks the generator. The objects are small enough for nearly all disks to refer to each data shard.
func benchmarkFilled(b *testing.B) {
	const objectsOfSet = 31 // with their heads, they fill ec.set_size
	c := startCluster(b, program(b), clusterNodes, codedPolicy)
	c.put(b, objects{name: "fill", count: *filledSets * objectsOfSet, size: 32 * kib, spread: *filledSets})
	c.runJob(b, "ec", codedBucket)
	c.runJob(b, "vacuum", "")
	made := c.last().files(b, "shards")
	progress(b, "made %d sets", made)
	filled := newColumn("through S3")
	c.measureRounds(b, filled, made)
	c.remove(b)
	generated := measureGenerated(b, "generated", shapes{coded: []string{"small"}}, made)
	printCompared(b, fmt.Sprintf("six nodes with %d sets", made), filled, generated)
}
