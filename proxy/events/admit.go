package events

import (
	"bytes"
	"context"
	"crypto/md5"
	"fmt"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/flow"
	"github.com/ais/ais/internal/notify"
	"github.com/ais/ais/mountpath/space"
)

const (
	// While the outbox is full, objects of gainfulBytes or more can be deleted until overdraftMax events are overdrawn.
	// The rest of the space is left to the vacuum that pays them back.
	gainfulBytes = 64 << 10
	overdraftMax = 64

	roomPatience = 15 * time.Second // after the last overdraft, for which changes wait instead of failing
	probePause   = 250 * time.Millisecond

	probeBytes = 2 << 10 // more than a usual event
	probeKeys  = 8       // their slots may be on different disks
	probeNames = 1 << 16 // searched for keys whose home is this node
)

// Once a change is made, its event is stored even in the space kept for deletes. Unlimited events would take the space
// that emptying the outbox needs, so after such an overdraft further changes are admitted first.

// AdmitPut returns an error of kind Exhausted if the event of an upload has no room, or its destination has reached the cap.
func (e *Emitter) AdmitPut(ctx context.Context, r *ais.PutRequest) error {
	return e.admitUpload(ctx, r.Bucket, putEvent(r), r.Name)
}

// AdmitComplete is AdmitPut for the completion of a multipart upload.
func (e *Emitter) AdmitComplete(ctx context.Context, r *ais.CompleteRequest) error {
	return e.admitUpload(ctx, r.Bucket, notify.CreatedComplete, r.Name)
}

func (e *Emitter) admitUpload(ctx context.Context, b *ais.Bucket, event, key string) error {
	for _, destination := range e.outbox.Destinations(b, event, key) {
		if !e.suspended() && e.cap.reached(ctx, destination) {
			return ais.NounErrorf(ais.Exhausted, ais.NounSpace, "too many events wait for %s: repair that destination, "+
				"remove the notification rule, or give them up with 'ais rm --prefix %s/%[1]s/'", destination, notify.Bucket)
		}
	}
	return e.admit(ctx, b, event, key, nil)
}

// AdmitDelete is AdmitPut for a delete, to which the cap does not apply. size returns the bytes of the version to delete,
// or 0. It is called only while the outbox has no room.
func (e *Emitter) AdmitDelete(ctx context.Context, r *ais.DeleteRequest, size func() int64) error {
	marker := r.Version == nil && r.Bucket.Versioning != ais.VersioningOff
	if marker {
		size = nil
	}
	return e.admit(ctx, r.Bucket, notify.Removed(r, ais.DeleteResult{DeleteMarker: marker}).Name, r.Name, size)
}

// admit waits while deliveries and vacuum can be expected to make room. frees is nil for a change that frees nothing.
func (e *Emitter) admit(ctx context.Context, b *ais.Bucket, event, key string, frees func() int64) error {
	for e.overdrawn.Load() > 0 && len(e.outbox.Destinations(b, event, key)) > 0 {
		switch err := e.probe(ctx); {
		case err == nil:
			e.overdrawn.Store(0)
			return nil
		case ais.NounOf(err) != ais.NounSpace:
			return err
		case frees != nil && e.overdrawn.Load() < overdraftMax && e.waiting.Load() == 0 && frees() >= gainfulBytes:
			return nil
		case time.Since(*e.overdrawnAt.Load()) >= roomPatience || flow.Sleep(ctx, probePause) != nil:
			return ais.NounErrorf(ais.Exhausted, ais.NounSpace,
				"no room for the event of this change; free space, empty bucket %s, or remove the notification rule: %w", notify.Bucket, err)
		}
	}
	return nil
}

// probe writes an object as it would an event, because only a write finds out whether all replicas have room. Its key is
// outside the prefixes of webhooks, and it is deleted at once.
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
		_, err = e.objects.PutWithoutEvent(space.Raise(ctx, space.Reclaim), &ais.PutRequest{Bucket: b, Name: key, Size: probeBytes, Body: bytes.NewReader(body), Seal: seal})
		if !ais.IsKind(err, ais.Exhausted) { // if the delete fails, the next probe has the same key
			_ = e.objects.DeleteWithoutEvent(context.WithoutCancel(ctx), &ais.DeleteRequest{Bucket: b, Name: key})
		}
		if err == nil || ctx.Err() != nil {
			break
		}
	}
	return err
}
