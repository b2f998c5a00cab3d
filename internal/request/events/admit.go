package events

import (
	"bytes"
	"context"
	"crypto/md5"
	"fmt"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/storage/space"
	"github.com/ais/ais/notify"
)

const (
	// While the outbox is full, objects of gainfulBytes or more can be deleted until overdraftMax events are overdrawn.
	// The rest of the space is left to the vacuum that pays them back.
	gainfulBytes = 64 << 10
	overdraftMax = 64

	probeBytes = 2 << 10 // more than a usual event
	probeKeys  = 8       // their slots may be on different disks
	probeNames = 1 << 16 // searched for keys whose home is this node
)

// AdmitDelete returns an error of kind Exhausted if the event of a delete has no room. Neither can be given up once the
// delete is made, and unlimited events would take the space that emptying the outbox needs. size returns the bytes of
// the version to delete, or 0. It is called only while the outbox is full.
func (e *Emitter) AdmitDelete(ctx context.Context, r *ais.DeleteRequest, size func() int64) error {
	if e.overdrawn.Load() == 0 {
		return nil
	}
	marker := r.Version == nil && r.Bucket.Versioning != ais.VersioningOff
	if !e.outbox.Wants(r.Bucket, notify.Removed(r, ais.DeleteResult{DeleteMarker: marker}).Name, r.Name) {
		return nil
	}
	switch err := e.probe(ctx); {
	case err == nil:
		e.overdrawn.Store(0)
		return nil
	case ais.NounOf(err) != ais.NounSpace:
		return err
	case !marker && e.overdrawn.Load() < overdraftMax && size() >= gainfulBytes:
		return nil
	default:
		return ais.NounErrorf(ais.Exhausted, ais.NounSpace,
			"no room for the event of this delete; free space, empty bucket %s, or remove the notification rule: %w", notify.Bucket, err)
	}
}

// probe writes an object as it would an event, because only a write finds out whether all replicas have room. Its key is
// outside the prefixes of webhooks, and later probes overwrite it.
func (e *Emitter) probe(ctx context.Context) error {
	b, err := e.outboxBucket(ctx)
	if err != nil {
		return err
	}
	body := make([]byte, probeBytes)
	seal := func() (ais.Attributes, error) { return ais.Attributes{ETag: ais.ETag{Sum: md5.Sum(body)}}, nil }
	for i, tried := 0, 0; i < probeNames && tried < probeKeys; i++ {
		key := fmt.Sprint("probe-", i)
		if !e.isHome(b, key) {
			continue
		}
		tried++
		_, err = e.put(space.Raise(ctx, space.Reclaim), &ais.PutRequest{Bucket: b, Name: key, Size: probeBytes, Body: bytes.NewReader(body), Seal: seal})
		if err == nil || ctx.Err() != nil {
			break
		}
	}
	return err
}
