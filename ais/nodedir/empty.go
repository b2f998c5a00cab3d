package nodedir

import (
	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/cmap/control"
)

// replaceAllNodes returns a saved state for an empty installation: a new node is the only one in its map. That node then
// calls no former one, which would take its generation for the order to give up its own state.
func (d *Dir) replaceAllNodes(v *control.View) (*control.View, error) {
	d.Record = Record{Cluster: v.Cluster().ID, Node: ais.NodeID(randomID())}
	// The first start joins again, with its real seat, addresses and weight.
	self := cmap.Node{ID: d.Record.Node, Seat: ais.SeatID(randomID()), Roles: d.Roles, Versions: cmap.Versions{Command: control.Level}}
	if self.IsTarget() {
		self.Weight = 1
	}
	commands := []control.Command{control.NodeJoin{Node: self}}
	for _, former := range v.Map().Nodes() {
		if !former.Still() {
			commands = append(commands, control.NodeState{Changes: []cmap.StateChange{{ID: former.ID, State: cmap.Down}}})
		}
		commands = append(commands, control.NodeForget{ID: former.ID})
	}
	d.Log.Warn("this is an empty installation: it gets the users, keys, settings and empty buckets, and the former nodes are forgotten",
		"former_nodes", len(v.Map().Nodes()))
	for _, c := range commands {
		var err error
		if v, _, err = v.Apply(v.Index()+1, c); err != nil {
			return nil, err
		}
	}
	return v, d.Save()
}
