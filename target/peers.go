package target

import (
	"context"

	"github.com/ais/ais"
	"github.com/ais/ais/target/precopy"
	"github.com/ais/ais/target/replica"
)

// Peers carries messages to the other targets. *peers.Courier is it.
type Peers interface {
	// Write brings records to a copy. done is called once, from another goroutine: nil when they are durable
	// there. After Unavailable they may be there or not.
	Write(to ais.NodeID, w *replica.Write, done func(error))
	// Extent must not keep x or its record after it returns, unless it holds x.Lent: the caller reuses the buffer.
	Extent(ctx context.Context, to ais.NodeID, x *replica.Extent) error
	Stable(to ais.NodeID, s *replica.Stable)

	Seal(ctx context.Context, to ais.NodeID, q *replica.Seal) (*replica.Sealed, error)
	Look(ctx context.Context, to ais.NodeID, q *replica.Look) (*replica.Held, error)
	Scan(ctx context.Context, to ais.NodeID, q *replica.Scan) (*replica.Scanned, error)
	ScanSlots(ctx context.Context, to ais.NodeID, q *replica.ScanSlots) (*replica.ScannedSlots, error)
	Fetch(ctx context.Context, to ais.NodeID, q *replica.Fetch) (*replica.Fetched, error)
	FetchExtent(ctx context.Context, to ais.NodeID, q *replica.FetchExtent) (*replica.FetchedExtent, error)
	Packed(ctx context.Context, to ais.NodeID, q *replica.Packed) (*replica.Repointed, error)
	WherePacked(ctx context.Context, to ais.NodeID, q *replica.Packed) (*replica.Packed, error)
	States(ctx context.Context, to ais.NodeID, q *replica.States) (*replica.Stated, error)
	Words(ctx context.Context, to ais.NodeID, q *replica.Words) (*replica.Worded, error)
	Replaces(ctx context.Context, to ais.NodeID, q *replica.Words) (*replica.Worded, error)
	ListRaw(ctx context.Context, to ais.NodeID, q *replica.ListRaw) (*replica.RawList, error)
	precopy.Source
}
