package peers

import (
	"context"
	"slices"

	"github.com/ais/ais/internal/disk/disktime"
	"github.com/ais/ais/internal/rpc"
)

// Bits 4 to 6 of a request's version byte are the disk class of the reads that it causes.
const (
	classShift = 4
	classBits  = 7 << classShift
)

// withClass returns a request with the class of ctx, if it reads records.
func withClass(ctx context.Context, route string, request []byte) []byte {
	class := disktime.Of(ctx)
	if class == disktime.Client || !slices.Contains([]string{RouteScan, RouteFetch, RouteFetchExtent, routeReadPage}, route) {
		return request
	}
	flagged := slices.Clone(request)
	flagged[0] |= byte(class) << classShift
	return flagged
}

// serveWithClass is the other end of withClass.
func serveWithClass(route rpc.Route) rpc.Route {
	serve := route.Serve
	route.Serve = func(ctx context.Context, from rpc.Peer, request []byte) ([]byte, error) {
		if len(request) > 0 && request[0]&classBits != 0 {
			ctx = disktime.With(ctx, disktime.Class(request[0]&classBits>>classShift))
			request[0] &^= classBits
		}
		return serve(ctx, from, request)
	}
	return route
}
