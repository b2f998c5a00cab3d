package courier

import (
	"context"
	"fmt"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/program/bufpool"
	"github.com/ais/ais/internal/redundancy/compress"
	"github.com/ais/ais/replica"
	"github.com/ais/ais/transport"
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
	return ask(ctx, c, to, RouteSeal, q, replica.DecodeSealed)
}

// Look asks a node for all that it holds of a name.
func (c *Courier) Look(ctx context.Context, to ais.NodeID, q *replica.Look) (*replica.Held, error) {
	return ask(ctx, c, to, RouteLook, q, replica.DecodeHeld)
}

// Scan asks for a page of what a node holds of a slot.
func (c *Courier) Scan(ctx context.Context, to ais.NodeID, q *replica.Scan) (*replica.Scanned, error) {
	return ask(ctx, c, to, RouteScan, q, replica.DecodeScanned)
}

// ScanSlots asks for the first page of many slots. A node of an older release answers NotFound.
func (c *Courier) ScanSlots(ctx context.Context, to ais.NodeID, q *replica.ScanSlots) (*replica.ScannedSlots, error) {
	return ask(ctx, c, to, RouteScanSlots, q, func(reply []byte) (*replica.ScannedSlots, error) {
		a, err := replica.DecodeScannedSlots(reply)
		if err == nil {
			a.Release = func() { bufpool.Put(reply) }
		}
		return a, err
	})
}

// Fetch asks for the records of items. They alias one buffer, which is the caller's.
func (c *Courier) Fetch(ctx context.Context, to ais.NodeID, q *replica.Fetch) (*replica.Fetched, error) {
	return ask(ctx, c, to, RouteFetch, q, replica.DecodeFetched)
}

// FetchExtent asks for one extent of a write; NotFound where the node has it not.
func (c *Courier) FetchExtent(ctx context.Context, to ais.NodeID, q *replica.FetchExtent) (*replica.FetchedExtent, error) {
	return ask(ctx, c, to, RouteFetchExtent, q, replica.DecodeFetchedExtent)
}

// Packed tells a node that records of which it may hold copies lie in coded sets, too.
func (c *Courier) Packed(ctx context.Context, to ais.NodeID, q *replica.Packed) (*replica.Repointed, error) {
	return ask(ctx, c, to, RoutePacked, q, replica.DecodeRepointed)
}

// WherePacked asks a home which of some records lie in coded sets there: references to where they lie here.
func (c *Courier) WherePacked(ctx context.Context, to ais.NodeID, q *replica.Packed) (*replica.Packed, error) {
	return ask(ctx, c, to, RouteWherePacked, q, replica.DecodePacked)
}

// States asks how slots stand at a node.
func (c *Courier) States(ctx context.Context, to ais.NodeID, q *replica.States) (*replica.Stated, error) {
	return ask(ctx, c, to, RouteStates, q, replica.DecodeStated)
}

// Words asks for a node's words on many slots. One that is older than the question does not know the route.
func (c *Courier) Words(ctx context.Context, to ais.NodeID, q *replica.Words) (*replica.Worded, error) {
	return ask(ctx, c, to, RouteWords, q, replica.DecodeWorded)
}

// ListRaw asks for all that a node holds of a bucket in name order.
func (c *Courier) ListRaw(ctx context.Context, to ais.NodeID, q *replica.ListRaw) (*replica.RawList, error) {
	return ask(ctx, c, to, RouteListRaw, q, replica.DecodeRawList)
}

// List asks for a page of the names that a node is the home of.
func (c *Courier) List(ctx context.Context, to ais.NodeID, q *replica.ListHomed) (*ais.ListPage, error) {
	return ask(ctx, c, to, RouteList, q, replica.DecodeListPage)
}

// ListUploads asks for a page of the open uploads that a node is the home of; q.Uploads is set.
func (c *Courier) ListUploads(ctx context.Context, to ais.NodeID, q *replica.ListHomed) (*ais.UploadPage, error) {
	return ask(ctx, c, to, RouteListUploads, q, replica.DecodeUploadPage)
}

// message is what has bytes.
type message interface{ AppendTo([]byte) []byte }

// replyBytesMax bounds a reply after decompression, as the transport bounds one on the wire.
const replyBytesMax = 64 << 20

// ask calls a node. Errors keep the peer's kind and noun; an answer that is none is Unavailable, since it says
// nothing about the question.
func ask[A any](ctx context.Context, c *Courier, to ais.NodeID, route string, q message, read func([]byte) (*A, error)) (*A, error) {
	address, err := c.address(to)
	if err != nil {
		return nil, err
	}
	reply, err := compress.Call(ctx, q.AppendTo(nil), replyBytesMax, func(request []byte) ([]byte, error) {
		return c.network.Call(ctx, address, route, request)
	})
	if err != nil {
		return nil, fmt.Errorf("node %v: %s: %w", to, route, err)
	}
	a, err := read(reply)
	if err != nil {
		return nil, ais.Errorf(ais.Unavailable, "node %v: %s: %w", to, route, err)
	}
	return a, nil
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

// mountQuestions serves the calls.
func mountQuestions(m *transport.Mux, r Receiver) {
	targets := transport.Rule{Roles: ais.RoleTarget, MaxBytes: askedBytes, InFlight: askedMost}
	heavy := targets
	heavy.InFlight = fetchedMost
	lists := targets
	lists.Roles = ais.RoleTarget | ais.RoleProxy | ais.RoleWorker // one of them is enough: gateways and jobs merge lists
	mount(m, RouteSeal, targets, replica.DecodeSeal, r.Seal, (*replica.Sealed).AppendTo)
	mount(m, RouteLook, targets, replica.DecodeLook, r.Look, (*replica.Held).AppendTo)
	told := heavy
	told.Roles = lists.Roles // an audit is made by whichever node is asked for it
	mount(m, RouteScan, told, replica.DecodeScan, r.Scan, (*replica.Scanned).AppendTo)
	if s, ok := r.(SlotScanner); ok {
		pooled := heavy
		pooled.ReuseReplies = true
		mount(m, RouteScanSlots, pooled, replica.DecodeScanSlots, s.ScanSlots, func(a *replica.ScannedSlots, _ []byte) []byte {
			if a.Release != nil {
				defer a.Release()
			}
			return a.AppendTo(bufpool.Get(a.SizeBound())[:0])
		})
	}
	mount(m, RouteFetch, heavy, replica.DecodeFetch, r.Fetch, (*replica.Fetched).AppendTo)
	mount(m, RouteFetchExtent, heavy, replica.DecodeFetchExtent, r.FetchExtent, (*replica.FetchedExtent).AppendTo)
	mount(m, RoutePacked, heavy, replica.DecodePacked, r.Packed, (*replica.Repointed).AppendTo)
	mount(m, RouteWherePacked, heavy, replica.DecodePacked, r.WherePacked, (*replica.Packed).AppendTo)
	mount(m, RouteStates, told, replica.DecodeStates, r.States, (*replica.Stated).AppendTo)
	mount(m, RouteWords, heavy, replica.DecodeWords, r.Words, (*replica.Worded).AppendTo)
	mount(m, RouteListRaw, lists, replica.DecodeListRaw, r.ListRaw, (*replica.RawList).AppendTo)
	mount(m, RouteList, lists, replica.DecodeListHomed, r.List,
		func(p *ais.ListPage, b []byte) []byte { return replica.AppendListPage(b, p) })
	mount(m, RouteListUploads, lists, decodeListUploads, r.ListUploads,
		func(p *ais.UploadPage, b []byte) []byte { return replica.AppendUploadPage(b, p) })
}

func decodeListUploads(b []byte) (*replica.ListHomed, error) {
	q, err := replica.DecodeListHomed(b)
	if err == nil && q.Uploads == nil {
		return nil, ais.Errorf(ais.Invalid, "malformed request to list uploads: it asks for objects")
	}
	return q, err
}

func mount[Q, A any](m *transport.Mux, route string, rule transport.Rule, read func([]byte) (*Q, error),
	answer func(context.Context, ais.NodeID, *Q) (*A, error), write func(*A, []byte) []byte) {
	m.Handle(route, rule, func(ctx context.Context, from transport.Peer, request []byte) ([]byte, error) {
		return compress.Serve(request, func(request []byte) ([]byte, error) {
			q, err := read(request)
			if err != nil {
				return nil, err
			}
			a, err := answer(ctx, from.Node, q)
			if err != nil {
				return nil, err
			}
			return write(a, nil), nil
		})
	})
}
