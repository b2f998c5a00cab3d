package peers

import (
	"context"
	"slices"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/disk/disktime"
	"github.com/ais/ais/internal/rpc"
)

// Bits 4 to 6 of a request's version byte are the disk class of the reads that it causes.
const (
	classShift = 4
	classBits  = 7 << classShift
)

// sendWithClass sends a request that reads records with the class of ctx. An older release refuses that as Invalid,
// and is asked again without it.
func sendWithClass(ctx context.Context, route string, request []byte, send func([]byte) ([]byte, error)) ([]byte, error) {
	class := disktime.Of(ctx)
	if class == disktime.Client || !slices.Contains([]string{RouteScan, RouteFetch, RouteFetchExtent, routeReadPage}, route) {
		return send(request)
	}
	flagged := slices.Clone(request)
	flagged[0] |= byte(class) << classShift
	reply, err := send(flagged)
	if ais.IsKind(err, ais.Invalid) {
		return send(request)
	}
	return reply, err
}

// serveWithClass is the other end of sendWithClass.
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
