package fullsize

import (
	"fmt"
	"math"
	"regexp"
	"strings"
	"testing"
)

// heapSampling is the mean number of bytes between two allocations that the heap profile of a node records.
const heapSampling = 32 * kib

// cacheCode matches the functions that allocate what the memory budget bounds: Pebble's blocks, memtables and open
// tables, the cached rows with their filter, and the caches of package lru.
var cacheCode = regexp.MustCompile(`pebble/v2/internal/(manual|cache|genericcache)\.|pebble/v2\.newMemTable|` +
	`volume\.(\(\*rowShard\)|newRowFilter)|program/lru\.`)

// heap is the live memory of a node, in bytes.
type heap struct{ caches, rest float64 }

func (c *cluster) meanHeap(t testing.TB) (mean heap) {
	for _, n := range c.nodes {
		live := c.heap(t, n)
		mean.caches += live.caches / float64(len(c.nodes))
		mean.rest += live.rest / float64(len(c.nodes))
	}
	return mean
}

// heap collects the garbage of a node, and divides what is left by the code that allocated it.
func (c *cluster) heap(t testing.TB, n *node) (live heap) {
	_, err := c.fetch(n.admin("/debug/pprof/heap?gc=1")) // pooled buffers outlast one collection
	must(t, err)
	profile, err := c.fetch(n.admin("/debug/pprof/heap?gc=1&debug=1"))
	must(t, err)
	_, stacks, _ := strings.Cut(profile, "\n")
	for stack := range strings.SplitSeq(stacks, "\n\n") {
		var objects, bytes float64
		counts, _, _ := strings.Cut(stack, " [")
		_, err := fmt.Sscanf(strings.Replace(counts, ":", "", 1), "%f %f", &objects, &bytes)
		if err != nil || objects == 0 {
			continue
		}
		chanceOfSample := 1 - math.Exp(-bytes/objects/heapSampling)
		switch {
		case strings.Contains(stack, "runtime/pprof."): // the profile itself
		case cacheCode.MatchString(stack):
			live.caches += bytes / chanceOfSample
		default:
			live.rest += bytes / chanceOfSample
		}
	}
	if live.rest == 0 {
		t.Fatalf("cannot read the heap profile: %.200s", profile)
	}
	return live
}
