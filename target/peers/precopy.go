package peers

import (
	"context"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/rpc"
	"github.com/ais/ais/target/precopy"
)

var (
	locateLogsCall = rpc.Method[precopy.Locate, precopy.Located]{Path: "/courier/locate-logs", Rule: heavyRule, Malformed: ais.Unavailable}
	readPageCall   = rpc.Method[precopy.Read, precopy.Page]{Path: routeReadPage, Rule: pooledRule, Malformed: ais.Unavailable}
)

const routeReadPage = "/courier/read-page"

// precopyVersion precedes these requests as it does all others, because that byte also carries the flags of a call.
const precopyVersion = 1

// LocateLogs asks a node which of its disks hold some slots.
func (c *Courier) LocateLogs(ctx context.Context, to ais.NodeID, q precopy.Locate) (precopy.Located, error) {
	return locateLogsCall.Call(ctx, rpc.CallerFunc(c.callVersioned), to, q)
}

// ReadPage asks for the next records of one disk, in the order in which they are stored.
func (c *Courier) ReadPage(ctx context.Context, to ais.NodeID, q precopy.Read) (precopy.Page, error) {
	return readPageCall.Call(ctx, rpc.CallerFunc(c.callVersioned), to, q)
}

func (c *Courier) callVersioned(ctx context.Context, to ais.NodeID, route string, request []byte) ([]byte, error) {
	return caller{c}.Call(ctx, to, route, append([]byte{precopyVersion}, request...))
}

func serveVersioned(route rpc.Route) rpc.Route {
	serve := route.Serve
	route.Serve = func(ctx context.Context, from rpc.Peer, request []byte) ([]byte, error) {
		if len(request) == 0 || request[0] != precopyVersion {
			return nil, ais.Errorf(ais.Invalid, "request to %s has an unknown version", route.Path)
		}
		return serve(ctx, from, request[1:])
	}
	return route
}
