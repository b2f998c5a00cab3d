package job

import (
	"context"

	"github.com/ais/ais"
)

// Feed reads the change feeds of buckets. It works on every node and does no authorization.
type Feed interface {
	// Changes returns up to limit changes after a cursor, oldest first. A limit outside 1 to ais.ChangesMax means
	// ais.ChangesMax. The empty cursor starts with all that the bucket holds, and may report earlier deletions too.
	//
	// A reader that always continues with the cursor of the last page misses no change, whatever happens to the nodes:
	// for each key, the last Change that it gets describes the key's final state. Reading has no effect, so a cursor
	// can be stored, and used again on any node.
	//
	// Errors: ais.IsCursorExpired if the cursor is older than feed.retention, the feed was turned off meanwhile, or
	// data was given up as lost; kind Invalid with ais.NounFeed if the feed is off, or with ais.NounCursor if the cursor
	// is malformed or of another bucket; NotFound if the bucket is gone; Unavailable if the call should be repeated.
	Changes(ctx context.Context, bucket ais.BucketID, cursor string, limit int) (*ais.ChangePage, error)
}
