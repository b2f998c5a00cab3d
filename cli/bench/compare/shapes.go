package compare

import (
	"strconv"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/plural"
)

// shape is the hardware of a system. One that names its disks, such as 1x4 or 4x1, keeps its data through the loss of
// two of them. One that does not has a disk for each node, and survives the loss of one.
type shape struct {
	nodes int
	disks int // of each node; 0 if the name of the system has none
}

// twoLossesLeast is the fewest disks on which a code survives two losses: 2+2.
const twoLossesLeast = 4

func (h shape) String() string {
	if !h.survivesTwo() {
		return strconv.Itoa(h.nodes)
	}
	return strconv.Itoa(h.nodes) + "x" + strconv.Itoa(h.disks)
}

func (h shape) survivesTwo() bool { return h.disks > 0 }

func (h shape) disksOfNode() int { return max(h.disks, 1) }

func (h shape) describe() string {
	if !h.survivesTwo() {
		return plural.Of(h.nodes, "node")
	}
	return plural.Of(h.nodes, "node") + " × " + plural.Of(h.disks, "disk")
}

// checkDisks refuses a product that does not go with the disks of its shape.
func (s system) checkDisks() error {
	needsDisks := s.product == "aiscopies" || s.product == "aistls" || s.product == "miniotls"
	takesDisks := needsDisks || s.product == "ais" || s.product == "minio"
	all := s.nodes * s.disks
	switch {
	case !s.survivesTwo() && needsDisks:
		return ais.Errorf(ais.Invalid, "system %s: name its disks, as in %s1x4 or %[2]s4x1", s, s.product)
	case !s.survivesTwo():
		return nil
	case !takesDisks:
		return ais.Errorf(ais.Invalid, "system %s: only ais, aiscopies, aistls, minio and miniotls take a number of disks", s)
	case min(s.nodes, s.disks) > 1 || all < twoLossesLeast || all > nodesMax:
		return ais.Errorf(ais.Invalid, "system %s: want one node with %d to %d disks, or as many nodes with one disk each", s, twoLossesLeast, nodesMax)
	}
	return nil
}

// shapeTables returns the tables of a system that survives two losses.
func (r *Result) shapeTables(s system) string {
	title := s.describe() + ", the default policy against "
	switch s.product {
	case "ais":
		return r.against(title+"MinIO with parity 2", s, s.as("minio"), "MinIO") +
			r.against(title+"`copies=3`", s, s.as("aiscopies"), "`copies=3`")
	case "aistls":
		return r.against(title+"MinIO with parity 2, HTTPS", s, s.as("miniotls"), "MinIO")
	}
	return ""
}
