package node

import (
	"context"

	"github.com/ais/ais/ais/nodedir"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/cmap/nodenet"
	"github.com/ais/ais/cmap/primary"
	"github.com/ais/ais/internal/transport"
)

// checkForceNew is primary.CheckForceNew for a node that does not run.
func checkForceNew(ctx context.Context, dir *nodedir.Dir, v *control.View) error {
	var endpoint *transport.Endpoint
	id, err := dir.LoadIdentity()
	if err == nil {
		endpoint, err = transport.New(*id, transport.Options{Config: transport.Default(), Sockets: dir.Machine.Network})
	}
	if err != nil { // the certificate may be lost with the control state
		dir.Log.Warn("cannot ask the other nodes whether they have a primary", "err", err)
		return nil
	}
	defer endpoint.Close()
	network := nodenet.New(&nodenet.Book{Map: v.Map})
	network.Attach(endpoint)
	return primary.CheckForceNew(ctx, network.ByID(), dir.Record.Node, v)
}
