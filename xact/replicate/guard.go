package replicate

import (
	"context"
	"net/http"

	"github.com/ais/ais"
	"github.com/ais/ais/xact/remote"
)

// guarded changes a key of the destination on the condition that it still has seen, which may be nil. A client can write
// there between the look and the change, which for a large object are hours apart.
//
// A store may lack conditions, or get them wrong. So if it refuses although a second look shows no difference, the
// change is repeated without one. If there is a difference, the key fails, and its retry decides again.
func (d destination) guarded(ctx context.Context, name string, seen *copied, change func(guard http.Header) error) error {
	guard := http.Header{"If-None-Match": {"*"}}
	if seen != nil {
		guard = http.Header{"If-Match": {`"` + seen.etag + `"`}}
	}
	err := change(guard)
	if noun := ais.NounOf(err); noun != remote.NounChanged && noun != remote.NounUnsupported && noun != remote.NounRefused {
		return err
	}
	now, failed := d.stat(ctx, name)
	if failed != nil || (now == nil) != (seen == nil) || now != nil && now.etag != seen.etag {
		return err
	}
	return change(nil)
}
