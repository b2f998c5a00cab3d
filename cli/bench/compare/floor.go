package compare

import (
	"context"
	"fmt"
	"strconv"

	"github.com/ais/ais/cli/bench"
	"github.com/ais/ais/internal/plural"
)

// isFloor reports whether a system is the server in the directory bare. barec keeps one copy, so that as many of its reads
// cross the network as with erasure coding.
func (s system) isFloor() bool { return s.product == "bare" || s.product == "barec" }

// serves reports whether a system has the operation of a row.
func (s system) serves(r row) bool { return !s.isFloor() || r.op == bench.Get || r.op == bench.Put }

func (c *cluster) startFloor(ctx context.Context) error {
	copies := min(c.nodes, 2)
	if c.product == "barec" {
		copies = 1
	}
	for i := range c.nodes {
		if err := c.serve(ctx, "-port", strconv.Itoa(c.port), "-node", strconv.Itoa(i), "-nodes", strconv.Itoa(c.nodes), "-copies", strconv.Itoa(copies)); err != nil {
			return err
		}
	}
	return nil
}

// againstFloor shows what a server could reach at best. The least CPU ratio is what ais would have if its cluster added
// no more to its single node than the bare server's does.
func (r *Result) againstFloor(s system) string {
	var lines [][]string
	for _, of := range r.rows {
		floor, single := r.figures(s, of), r.figures(onNodes("bare", 1), of)
		if s.nodes == 1 || floor.rate == 0 {
			continue
		}
		_, peer := r.bestPeer(s.shape, of)
		ours := r.figures(s.as("ais"), of)
		lines = append(lines, []string{of.title(), number(floor.rate), ratio(floor.rate, peer.rate), ratio(ours.rate, floor.rate),
			duration(floor.cpu), duration(single.cpu), ratio(floor.cpu, single.cpu), leastRatio(r.figures(onNodes("ais", 1), of), single, floor)})
	}
	return table(plural.Of(s.nodes, "node")+", a bare server", []string{"operation", "bare ops/s", "bare / best peer", "ais / bare",
		"bare CPU per op", "on 1 node", "bare CPU ratio", "least CPU ratio of ais"}, lines)
}

// codedFloor gives the least CPU ratio of erasure-coded reads to those of copies.
func (r *Result) codedFloor(s system) string {
	var lines [][]string
	for _, of := range r.rows {
		one, two := r.figures(s, of), r.figures(s.as("bare"), of)
		if of.op == bench.Get && one.rate > 0 {
			lines = append(lines, []string{of.title(), duration(one.cpu), duration(two.cpu), ratio(one.cpu, two.cpu), leastRatio(r.figures(s.as("ais"), of), two, one)})
		}
	}
	return table(fmt.Sprintf("%s, a bare server with one copy against two", plural.Of(s.nodes, "node")),
		[]string{"operation", "one copy, CPU per op", "two copies, CPU per op", "bare CPU ratio", "least CPU ratio of ais"}, lines)
}

// leastRatio adds to base what the floor takes more in one system than in another, and relates the sum to base.
func leastRatio(base, floorBefore, floorAfter figures) string {
	if floorBefore.cpu == 0 {
		return none
	}
	return ratio(base.cpu+floorAfter.cpu-floorBefore.cpu, base.cpu)
}
