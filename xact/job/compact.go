package job

import (
	"context"
	"errors"
	"time"

	"github.com/ais/ais"
)

// Compactor replaces the coded sets that this target is responsible for.
type Compactor interface {
	// Due describes the sets that an automatic job should compact. The reason is empty if there are none.
	Due() (reason string, percent int)
	// Compact makes one pass over the sets, and returns when those that it has replaced are freed. It passes over a set that
	// it cannot replace, and returns the first such error at the end. more is true if another pass is needed.
	Compact(ctx context.Context, r CompactRequest) (more bool, err error)
}

// CompactRequest describes a pass of a Compactor.
type CompactRequest struct {
	Convert  ais.BucketID  // if not 0, take only the sets of this bucket that do not match its policy
	Thorough bool          // also take sets with little garbage
	Turn     time.Duration // if not 0, begin no further set after this time

	// Check refuses a new set that would not be safe, with an error of kind Precondition.
	Check func(ctx context.Context, set ais.SetID) error
	// Limit runs the encoding of one set within the node's limits. encode reports the bytes that it has sent.
	Limit func(ctx context.Context, encode func(sent func(bytes int64)) error) error
	// Done reports the records that were moved since its last call.
	Done func(records, bytes int64)
}

// ErrCannotFree is wrapped by the error of a Compactor that does nothing because a node or a disk is away.
var ErrCannotFree = errors.New("coded sets cannot be freed")
