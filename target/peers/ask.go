package peers

import (
	"context"
	"fmt"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/rpc"
	"github.com/ais/ais/internal/transport"
	"github.com/ais/ais/target/compress"
	"github.com/ais/ais/target/precopy"
	"github.com/ais/ais/target/replica"
)

// Routes of the questions: calls, whose request and reply are one message of package replica each.
const (
	RouteSeal        = "/courier/seal"
	RouteLook        = "/courier/look"
	RouteScan        = "/courier/scan"
	RouteScanSlots   = "/courier/scan-slots"
	RouteFetch       = "/courier/fetch"
	RouteFetchExtent = "/courier/fetch-extent"
	RoutePacked      = "/courier/packed"
	RouteWherePacked = "/courier/where-packed"
	RouteStates      = "/courier/states"
	RouteWords       = "/courier/words"
	RouteListRaw     = "/courier/list-raw"
	RouteList        = "/courier/list"
	RouteListUploads = "/courier/list-uploads"
)

// Seal asks a node whether it has applied a map and ended what it did under older ones.
func (c *Courier) Seal(ctx context.Context, to ais.NodeID, q *replica.Seal) (*replica.Sealed, error) {
	return sealCall.Call(ctx, caller{c}, to, q)
}

// Look asks a node for what it holds of a name.
func (c *Courier) Look(ctx context.Context, to ais.NodeID, q *replica.Look) (*replica.Held, error) {
	return lookCall.Call(ctx, caller{c}, to, q)
}

// Scan asks for a page of what a node holds of a slot.
func (c *Courier) Scan(ctx context.Context, to ais.NodeID, q *replica.Scan) (*replica.Scanned, error) {
	return scanCall.Call(ctx, caller{c}, to, q)
}

// ScanSlots asks for the first page of many slots.
func (c *Courier) ScanSlots(ctx context.Context, to ais.NodeID, q *replica.ScanSlots) (*replica.ScannedSlots, error) {
	return scanSlotsCall.Call(ctx, caller{c}, to, q)
}

// Fetch asks for the records of items. They alias one buffer, which is the caller's.
func (c *Courier) Fetch(ctx context.Context, to ais.NodeID, q *replica.Fetch) (*replica.Fetched, error) {
	return fetchCall.Call(ctx, caller{c}, to, q)
}

// FetchExtent asks for one extent of a write; NotFound where the node has it not.
func (c *Courier) FetchExtent(ctx context.Context, to ais.NodeID, q *replica.FetchExtent) (*replica.FetchedExtent, error) {
	return fetchExtentCall.Call(ctx, caller{c}, to, q)
}

// Packed tells a node that records of which it may hold copies lie in coded sets, too.
func (c *Courier) Packed(ctx context.Context, to ais.NodeID, q *replica.Packed) (*replica.Repointed, error) {
	return packedCall.Call(ctx, caller{c}, to, q)
}

// WherePacked asks a home which of some records lie in coded sets there: references to where they lie here.
func (c *Courier) WherePacked(ctx context.Context, to ais.NodeID, q *replica.Packed) (*replica.Packed, error) {
	return wherePackedCall.Call(ctx, caller{c}, to, q)
}

// States asks how slots stand at a node.
func (c *Courier) States(ctx context.Context, to ais.NodeID, q *replica.States) (*replica.Stated, error) {
	return statesCall.Call(ctx, caller{c}, to, q)
}

// Words asks for a node's words on many slots.
func (c *Courier) Words(ctx context.Context, to ais.NodeID, q *replica.Words) (*replica.Worded, error) {
	return wordsCall.Call(ctx, caller{c}, to, q)
}

// ListRaw asks for all that a node holds of a bucket in name order.
func (c *Courier) ListRaw(ctx context.Context, to ais.NodeID, q *replica.ListRaw) (*replica.RawList, error) {
	return listRawCall.Call(ctx, caller{c}, to, q)
}

// List asks for a page of the names that a node is the home of.
func (c *Courier) List(ctx context.Context, to ais.NodeID, q *replica.ListHomed) (*ais.ListPage, error) {
	return listCall.Call(ctx, caller{c}, to, q)
}

// ListUploads asks for a page of the open uploads that a node is the home of; q.Uploads is set.
func (c *Courier) ListUploads(ctx context.Context, to ais.NodeID, q *replica.ListHomed) (*ais.UploadPage, error) {
	return listUploadsCall.Call(ctx, caller{c}, to, q)
}

// replyBytesMax bounds a reply after decompression, as the transport bounds one on the wire.
const replyBytesMax = 64 << 20

// caller implements rpc.Caller. Errors keep the peer's kind and noun.
type caller struct{ *Courier }

func (c caller) Call(ctx context.Context, to ais.NodeID, route string, request []byte) ([]byte, error) {
	address, err := c.address(to)
	if err != nil {
		return nil, err
	}
	reply, err := compress.Call(ctx, request, replyBytesMax, func(request []byte) ([]byte, error) {
		return c.network.Call(ctx, address, route, withClass(ctx, route, request))
	})
	if err != nil {
		return nil, fmt.Errorf("node %v: %s: %w", to, route, err)
	}
	return reply, nil
}

func (c *Courier) address(to ais.NodeID) (transport.Address, error) {
	host, ok := c.find(to)
	if !ok {
		return transport.Address{}, ais.Errorf(ais.Unavailable, "the address of node %v is not known", to)
	}
	return transport.Address{Node: to, Host: host}, nil
}

// Bounds of the questions that a node answers at once, on each route; one more is refused as Unavailable.
const (
	askedMost   = 4096    // of those with small answers; they may wait for a map
	fetchedMost = 128     // of those that carry payload
	askedBytes  = 8 << 20 // of one question: a Fetch of 4096 names
)

// Any node may conduct an audit, and gateways and jobs merge lists.
const anyRole = ais.RoleTarget | ais.RoleProxy | ais.RoleWorker

var (
	lightRule   = rpc.Rule{Roles: ais.RoleTarget, MaxBytes: askedBytes, InFlight: askedMost}
	heavyRule   = rpc.Rule{Roles: ais.RoleTarget, MaxBytes: askedBytes, InFlight: fetchedMost}
	pooledRule  = rpc.Rule{Roles: ais.RoleTarget, MaxBytes: askedBytes, InFlight: fetchedMost, ReuseReplies: true}
	auditedRule = rpc.Rule{Roles: anyRole, MaxBytes: askedBytes, InFlight: fetchedMost}
	listingRule = rpc.Rule{Roles: anyRole, MaxBytes: askedBytes, InFlight: askedMost}
)

// A malformed reply is Unavailable, because it says nothing about what the peer has stored.
var (
	sealCall = rpc.Method[*replica.Seal, *replica.Sealed]{Path: RouteSeal, Rule: lightRule,
		Request: layout(replica.DecodeSeal), Reply: layout(replica.DecodeSealed), Malformed: ais.Unavailable}
	lookCall = rpc.Method[*replica.Look, *replica.Held]{Path: RouteLook, Rule: lightRule,
		Request: layout(replica.DecodeLook), Reply: layout(replica.DecodeHeld), Malformed: ais.Unavailable}
	scanCall = rpc.Method[*replica.Scan, *replica.Scanned]{Path: RouteScan, Rule: auditedRule,
		Request: layout(replica.DecodeScan), Reply: layout(replica.DecodeScanned), Malformed: ais.Unavailable}
	scanSlotsCall = rpc.Method[*replica.ScanSlots, *replica.ScannedSlots]{Path: RouteScanSlots, Rule: heavyRule,
		Request: layout(replica.DecodeScanSlots), Reply: layout(replica.DecodeScannedSlots), Malformed: ais.Unavailable}
	fetchCall = rpc.Method[*replica.Fetch, *replica.Fetched]{Path: RouteFetch, Rule: heavyRule,
		Request: layout(replica.DecodeFetch), Reply: layout(replica.DecodeFetched), Malformed: ais.Unavailable}
	fetchExtentCall = rpc.Method[*replica.FetchExtent, *replica.FetchedExtent]{Path: RouteFetchExtent, Rule: heavyRule,
		Request: layout(replica.DecodeFetchExtent), Reply: layout(replica.DecodeFetchedExtent), Malformed: ais.Unavailable}
	packedCall = rpc.Method[*replica.Packed, *replica.Repointed]{Path: RoutePacked, Rule: heavyRule,
		Request: layout(replica.DecodePacked), Reply: layout(replica.DecodeRepointed), Malformed: ais.Unavailable}
	wherePackedCall = rpc.Method[*replica.Packed, *replica.Packed]{Path: RouteWherePacked, Rule: heavyRule,
		Request: layout(replica.DecodePacked), Reply: layout(replica.DecodePacked), Malformed: ais.Unavailable}
	statesCall = rpc.Method[*replica.States, *replica.Stated]{Path: RouteStates, Rule: auditedRule,
		Request: layout(replica.DecodeStates), Reply: layout(replica.DecodeStated), Malformed: ais.Unavailable}
	wordsCall = rpc.Method[*replica.Words, *replica.Worded]{Path: RouteWords, Rule: heavyRule,
		Request: layout(replica.DecodeWords), Reply: layout(replica.DecodeWorded), Malformed: ais.Unavailable}
	listRawCall = rpc.Method[*replica.ListRaw, *replica.RawList]{Path: RouteListRaw, Rule: listingRule,
		Request: layout(replica.DecodeListRaw), Reply: layout(replica.DecodeRawList), Malformed: ais.Unavailable}
	listCall = rpc.Method[*replica.ListHomed, *ais.ListPage]{Path: RouteList, Rule: listingRule,
		Request: layout(replica.DecodeListHomed), Reply: rpc.Binary(appendListPage, replica.DecodeListPage), Malformed: ais.Unavailable}
	listUploadsCall = rpc.Method[*replica.ListHomed, *ais.UploadPage]{Path: RouteListUploads, Rule: listingRule,
		Request: layout(decodeListUploads), Reply: rpc.Binary(appendUploadPage, replica.DecodeUploadPage), Malformed: ais.Unavailable}
)

// questions returns the routes that r answers.
func questions(r Receiver) []rpc.Route {
	routes := []rpc.Route{sealCall.Handle(r.Seal), lookCall.Handle(r.Look), scanCall.Handle(r.Scan), fetchCall.Handle(r.Fetch),
		fetchExtentCall.Handle(r.FetchExtent), packedCall.Handle(r.Packed), wherePackedCall.Handle(r.WherePacked), statesCall.Handle(r.States),
		wordsCall.Handle(r.Words), listRawCall.Handle(r.ListRaw), listCall.Handle(r.List), listUploadsCall.Handle(r.ListUploads)}
	if s, ok := r.(Successor); ok {
		routes = append(routes, serveVersioned(replacesRoute(s)))
	}
	if s, ok := r.(SlotScanner); ok {
		routes = append(routes, scanSlotsCall.Handle(s.ScanSlots))
	}
	if s, ok := r.(precopy.Source); ok {
		routes = append(routes, serveVersioned(locateLogsCall.Handle(s.LocateLogs)), serveVersioned(readPageCall.Handle(s.ReadPage)))
	}
	for i := range routes {
		routes[i] = serveWithClass(routes[i])
	}
	return compress.Serve(routes...)
}

func layout[T interface{ AppendTo([]byte) []byte }](decode func([]byte) (T, error)) rpc.Layout[T] {
	return rpc.Binary(T.AppendTo, decode)
}

func appendListPage(p *ais.ListPage, b []byte) []byte     { return replica.AppendListPage(b, p) }
func appendUploadPage(p *ais.UploadPage, b []byte) []byte { return replica.AppendUploadPage(b, p) }

func decodeListUploads(b []byte) (*replica.ListHomed, error) {
	q, err := replica.DecodeListHomed(b)
	if err == nil && q.Uploads == nil {
		return nil, ais.Errorf(ais.Invalid, "malformed request to list uploads: it asks for objects")
	}
	return q, err
}
