//go:build simulation

package thrash

import (
	"context"
	"fmt"
	"net/http"
	"strings"
	"time"

	api "github.com/ais/ais/api/client"
	"github.com/ais/ais/xact"
)

// Two buckets have objects that must stay for a time, or go after one.

const (
	lockedBucket   = "locked"
	lockedMax      = 12 // versions
	expiringBucket = "expiring"
	duePrefix      = "due/"
	earlyPrefix    = "early/" // its rule is not due yet
)

// createLockedBucket adds a rule that would expire the versions but for their locks.
func (w *world) createLockedBucket() {
	w.createBucket(lockedBucket, w.shape.policy)
	w.changeBucket("object lock is enabled", lockedBucket, api.BucketChange{Versioning: new("enabled"), ObjectLock: new("enabled")})
	w.setLifecycle(lockedBucket, lifecycleRule("", "<NoncurrentVersionExpiration><NoncurrentDays>1</NoncurrentDays></NoncurrentVersionExpiration>"))
	w.burst(w.probers, lockedMax/2, w.putLocked)
}

// putLocked adds a version whose retention only a wrong clock can outlast.
func (w *world) putLocked(ctx context.Context, prober *worker, i int) {
	w.locked.put(ctx, prober, fmt.Sprint("locked/", i%3), prober.size(), map[string]string{
		"X-Amz-Object-Lock-Mode":              "GOVERNANCE",
		"X-Amz-Object-Lock-Retain-Until-Date": time.Now().Add(200 * day).UTC().Format(time.RFC3339)})
}

// tryLocks requires that no version can be deleted. It then replaces some, with the permission to bypass their locks.
func (f *fault) tryLocks() bool {
	if f.locked == nil {
		return false
	}
	all := f.locked.with(there)
	f.burst(f.hasty, len(all), func(ctx context.Context, prober *worker, i int) {
		request := f.locked.call(http.MethodDelete, all[i].name)
		request.header = nil
		if r, err := prober.client.do(ctx, f.anyNode(), request); err == nil && r.status == http.StatusNoContent {
			f.ledger.violation(&Violation{Kind: Lost, Message: fmt.Sprintf("the locked version %s of %s was deleted", all[i].name.id, all[i].name.key)})
		}
	})
	f.burst(f.hasty, len(all)-lockedMax/2, func(ctx context.Context, prober *worker, i int) { f.locked.remove(ctx, prober, all[i]) })
	f.burst(f.hasty, lockedMax/2, f.putLocked)
	return true
}

func (w *world) createExpiringBucket() {
	w.createBucket(expiringBucket, w.shape.policy)
	on := func(date string) string { return "<Expiration><Date>" + date + "T00:00:00Z</Date></Expiration>" }
	w.setLifecycle(expiringBucket, lifecycleRule(duePrefix, on("2020-01-01"))+lifecycleRule(earlyPrefix, on("2040-01-01")))
}

// expire stores objects, most of which are due at once, and starts the job that deletes those.
func (f *fault) expire() bool {
	b := f.expiring
	if b == nil {
		return false
	}
	if !f.exposure.exceeded {
		_ = b.noteExpired() // a fault may prevent that
	}
	batch := f.now()
	f.burst(f.hasty, 8, func(ctx context.Context, prober *worker, i int) {
		prefix := duePrefix
		if i == 0 {
			prefix = earlyPrefix
		}
		b.put(ctx, prober, fmt.Sprint(prefix, batch, "/", i), prober.size(), map[string]string{})
	})
	_, err := f.admin.startJob(api.XactionStart{Kind: xact.Expire, Bucket: expiringBucket})
	f.maybeCrash()
	return err == nil
}

// noteExpired finds the objects that have expired, and so must never return. It objects while one is left.
func (b *objectLog) noteExpired() (objection error) {
	for _, o := range b.with(either) {
		r, err := b.world.hasty[0].client.do(b.world.ctx, b.world.currentNode(), b.call(http.MethodGet, o.name))
		if err != nil {
			return err
		}
		if r.code() == "NoSuchKey" {
			b.advance(o, either, gone)
		} else {
			objection = fmt.Errorf("%s has the status %d", o.name.key, r.status)
		}
	}
	return objection
}

// checkExpiry requires that a job deletes all objects that are due, and no other.
func (w *world) checkExpiry() {
	if w.expiring == nil {
		return
	}
	w.await("the objects that are due expire", idleMax, func() error {
		if err := w.runJob(api.XactionStart{Kind: xact.Expire, Bucket: expiringBucket}); err != nil {
			return err
		}
		return w.expiring.noteExpired()
	})
	w.await("the other objects can be read", serviceMax, w.expiring.check)
}

// isDue reports whether an object may expire from the moment of its PUT.
func isDue(key string) bool { return strings.HasPrefix(key, duePrefix) }

func lifecycleRule(prefix, action string) string {
	return fmt.Sprintf("<Rule><ID>of %s</ID><Status>Enabled</Status><Filter><Prefix>%[1]s</Prefix></Filter>%s</Rule>", prefix, action)
}

func (w *world) setLifecycle(bucket, rules string) {
	w.await("a bucket gets lifecycle rules", formMax, func() error {
		_, err := w.send(&call{method: http.MethodPut, path: "/" + bucket, query: "lifecycle=", body: []byte("<LifecycleConfiguration>" + rules + "</LifecycleConfiguration>")})
		return err
	})
}
