package nodedir

import (
	"context"
	"slices"
	"strings"

	"github.com/ais/ais"
	"github.com/ais/ais/ais/mirror"
)

// A server runs alone until another host of its line joins. Files of that time still say that it is alone, so they cannot
// decide it: they may be a backup, or lie on a drive that was absent. Started alone, they would be a second cluster. Started
// as a restore, they would begin a generation, for which the other hosts give up their newer state.
//
// So a server without known peers asks its line first. If a member of its cluster answers, it is a node with peers, and takes no
// mirror. If it was restored, it also waits for the hosts that do not answer.

// Line is what the other hosts of a line have answered.
type Line struct {
	Members []Peer   // of the cluster that was asked for
	Silent  []string // the hosts without an answer
}

// AskLine asks the hosts of a line on behalf of a node. It fails if that node must not start beside them.
type AskLine func(ctx context.Context, cluster ais.ClusterID, self ais.NodeID) (Line, error)

// askLine drops the mirrors from the succession if the node has peers. It returns why the start has to wait, or "".
func (d *Dir) askLine(ctx context.Context, record Record) (why string, _ error) {
	s := &d.succession
	if d.AskLine == nil || s.owner.Cluster == 0 {
		return "", nil
	}
	line, err := d.AskLine(ctx, s.owner.Cluster, ais.NodeID(s.owner.Target))
	if err != nil || s.stamp == chosenStamp {
		return "", err
	}
	if len(line.Members) > 0 {
		*s = succession{stamp: s.stamp, peers: line.Members}
		return "", nil
	}
	ranAlone := record.Epoch > 0 || len(s.mirrors) > 0
	if len(line.Silent) == 0 || !ranAlone || !d.showsRestore() {
		return "", nil
	}
	return "this host was copied or restored from a time when it ran alone, and " + strings.Join(line.Silent, ", ") + " may have joined it since", nil
}

func (d *Dir) showsRestore() bool {
	return d.Origin() != Original || slices.ContainsFunc(d.succession.mirrors, func(m *mirror.Mirror) bool { return m.Copied || m.Restored })
}
