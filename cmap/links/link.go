package links

import (
	"fmt"
	"slices"

	"github.com/ais/ais"
)

// RowMax bounds the links that one node watches and reports. A report then fits into a small packet.
const RowMax = 16

// State is what is wrong with a link. The numbers are sent between nodes.
type State uint8

const (
	Slow        State = 1 // it works
	Refused     State = 2 // new connections are rejected
	Unreachable State = 3 // new connections get no answer
	Stalled     State = 4 // a connection opens, but carries no large message
	Unanswered  State = 5 // requests get no answer, which may be the fault of the disks
)

func (s State) String() string {
	switch s {
	case Slow:
		return "slow"
	case Refused:
		return "refused"
	case Unreachable:
		return "unreachable"
	case Stalled:
		return "stalled"
	}
	return "unanswered"
}

// Link is the way from one node to the cluster port of another.
type Link struct {
	From  ais.NodeID `json:"from"`
	To    ais.NodeID `json:"to"`
	Epoch ais.Epoch  `json:"epoch"` // of To, in the map of From
	State State      `json:"state"`

	BytesPerSecond int64 `json:"bytes_per_second,omitempty"` // of a slow link
}

// Broken reports whether the link carries no data.
func (l Link) Broken() bool { return l.State != Slow }

// BrokenTo reports whether a row has a broken link to a node.
func BrokenTo(row []Link, id ais.NodeID) bool {
	return slices.ContainsFunc(row, func(l Link) bool { return l.To == id && l.Broken() })
}

// Diagnosis ends a sentence about the link, for an operator.
func (l Link) Diagnosis() string {
	switch l.State {
	case Slow:
		return fmt.Sprintf("is slow: a probe got %.1f Mbit/s. Check the speed, errors and load of both network ports", float64(l.BytesPerSecond)*8/1e6)
	case Refused:
		return "is broken: connections are refused. Check that the node runs, and that no firewall rejects the port"
	case Unreachable:
		return "is broken: new connections get no answer. Check that the host is up, and its cables, routes and firewalls"
	case Stalled:
		return "is broken: connections open, but large messages do not arrive. Check the MTU of hosts and switches, and that the node is not paused"
	}
	return "is broken: requests get no answer. Check the node and its disks"
}
