package mapsync

import (
	"context"

	"github.com/ais/ais"
	"github.com/ais/ais/ais/nodedir"
	"github.com/ais/ais/ais/statecopy"
	"github.com/ais/ais/cmap/nodenet"
	"github.com/ais/ais/internal/rpc"
	"github.com/ais/ais/internal/transport"
	"github.com/ais/ais/target/restorecheck"
)

// CheckLog refuses a control log that is older than the node's disks and than its peers' state. It must run before
// Raft: a sole voter appends entries at each start, so repeated starts would make its log look new enough.
func CheckLog(ctx context.Context, dir *nodedir.Dir, hosts []string) error {
	return statecopy.CheckNewer(dir.UncomparedPaths(), dir.Boot.Seat, logged(dir), func(g ais.Generation) ais.ControlIndex {
		var endpoint *transport.Endpoint
		id, err := dir.LoadIdentity()
		if err == nil {
			endpoint, err = transport.New(*id, transport.Options{Config: transport.Default(), Sockets: dir.Machine.Network})
		}
		if err != nil {
			dir.Log.Warn("cannot ask the other nodes for their control state", "err", err)
			return 0
		}
		defer endpoint.Close()
		return restorecheck.Known(recall(ctx, endpoint, hosts), g)
	})
}

// logged returns the last index that the control log had at the start.
func logged(dir *nodedir.Dir) ais.ControlIndex { return ais.ControlIndex(dir.Boot.Last()) }

func recall(ctx context.Context, endpoint transport.Network, hosts []string) []restorecheck.Recollection {
	return restorecheck.Recall(ctx, hosts, func(host string) rpc.Caller { return nodenet.At(endpoint, host) })
}
