package control

import "github.com/ais/ais"

// KindNodeCapacity is the kind of NodeCapacity.
const KindNodeCapacity Kind = "node.capacity"

// NodeCapacity records how much clients can fill on a target.
type NodeCapacity struct {
	ID       ais.NodeID `json:"id"`
	Capacity uint32     `json:"capacity"` // MiB
}

func (NodeCapacity) Kind() Kind { return KindNodeCapacity }

func (c NodeCapacity) check() error {
	if c.Capacity == 0 {
		return ais.Errorf(ais.Invalid, "node %s: want a capacity of at least 1 MiB", c.ID)
	}
	return nil
}

func (c NodeCapacity) apply(next *View, _ ais.ControlIndex) (Result, error) {
	return next.moved(next.nodes.SetCapacity(c.ID, c.Capacity))
}

// version is 2 for a node with a capacity.
func (c NodeJoin) version() int {
	if c.Node.Capacity != 0 {
		return 2
	}
	return 1
}
