//go:build simulation

package thrash

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"encoding/xml"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"sync"
	"time"

	api "github.com/ais/ais/api/client"
	"github.com/ais/ais/internal/flow"
	"github.com/ais/ais/xact"
)

// The undo bucket is erasure-coded and encrypted. Its period of undo is so short that soon only snapshots keep its old
// versions, among others that are freed.

const (
	undoBucket    = "undo"
	undoPath      = "/v1/buckets/" + undoBucket
	undoKeys      = 12
	snapshotsKept = 3
)

// undoLog remembers what the undo bucket and its snapshots must show.
type undoLog struct {
	world    *world
	keys     []string
	timeline *timeline
	rolling  *bucketRollback // nil unless one may be running

	mu        sync.Mutex // the disk checker reads the snapshots
	snapshots []*bucketSnapshot
}

type bucketSnapshot struct {
	name     string
	from, to int64  // its request
	seen     moment // nil until it has been read
}

type bucketRollback struct {
	job     string // "" if the answer was lost
	started int64
	changes []*keyChange
}

func newUndoLog(w *world) *undoLog {
	u := &undoLog{world: w}
	for i := range undoKeys {
		u.keys = append(u.keys, fmt.Sprint("undo/", i))
	}
	u.timeline = newTimeline(u.keys)
	return u
}

func (u *undoLog) create() {
	w := u.world
	policy, _ := w.shape.coldPolicy()
	w.createBucket(undoBucket, policy)
	w.await("the bucket gets undo", formMax, func() error {
		_, err := w.send(&call{method: http.MethodPatch, path: undoPath, body: []byte(`{"undo":"10s"}`)})
		return err
	})
	w.burst(w.probers, 2*undoKeys, u.change)
}

// change overwrites or deletes a key.
func (u *undoLog) change(ctx context.Context, prober *worker, i int) {
	key := oneOf(prober.random, u.keys...)
	request := &call{method: http.MethodDelete, path: "/" + undoBucket + "/" + key}
	var value Value
	if i%5 != 4 {
		prober.sequence++
		value = Value{Run: prober.number, ID: ID{uint32(prober.id), prober.sequence}, Key: key, Size: SizeMin}
		if i%10 == 0 {
			_, value.Size = u.world.shape.coldPolicy()
		}
		request.method = http.MethodPut
		request.body = value.Bytes()
		request.header = map[string]string{"X-Amz-Meta-" + metaName: value.String(), "X-Amz-Server-Side-Encryption": "AES256"}
	}
	c := u.timeline.begin(key, value, prober.now())
	r, err := prober.client.do(ctx, u.world.anyNode(), request)
	if err == nil && r.status < http.StatusMultipleChoices {
		now := prober.now()
		u.timeline.answer(now, now, c)
	}
}

// snapshotBucket takes one while clients write.
func (f *fault) snapshotBucket() bool {
	u := f.undoLog
	if u == nil {
		return false
	}
	if len(u.snapshots) >= snapshotsKept && u.rolling == nil {
		u.removeSnapshot(f.random.IntN(len(u.snapshots)))
	}
	var clients sync.WaitGroup
	defer clients.Wait()
	writing, stop := context.WithCancel(f.ctx)
	defer stop()
	for _, prober := range f.probers[:2] {
		clients.Go(func() {
			for i := 0; i < 40 && writing.Err() == nil; i++ {
				u.change(f.ctx, prober, i)
			}
		})
	}
	must(flow.Sleep(f.ctx, f.upTo(5*time.Millisecond)))
	s := &bucketSnapshot{name: fmt.Sprint("s", f.action.label), from: f.now()}
	_, err := f.send(&call{method: http.MethodPost, path: undoPath + "/snapshots", body: fmt.Appendf(nil, `{"name":%q}`, s.name)})
	s.to = f.now()
	if err != nil {
		f.say("no snapshot: %v", err)
		return false
	}
	u.mu.Lock()
	u.snapshots = append(u.snapshots, s)
	u.mu.Unlock()
	if !f.exposure.exceeded {
		_ = u.checkSnapshot(s) // a fault may prevent that
	}
	return true
}

func (u *undoLog) removeSnapshot(i int) {
	u.mu.Lock()
	name := u.snapshots[i].name
	u.snapshots = slices.Delete(u.snapshots, i, i+1)
	u.mu.Unlock()
	_, _ = u.world.send(&call{method: http.MethodDelete, path: undoPath + "/snapshots/" + name}) // else it stays until the end
}

// ransack overwrites keys, tries to delete every version, and has the rest coded and vacuumed.
func (f *fault) ransack() bool {
	if f.undoLog == nil {
		return false
	}
	f.burst(f.hasty, undoKeys, f.undoLog.change)
	versions := objectLog{world: f.world, bucket: undoBucket}
	all, err := f.undoLog.versions()
	f.burst(f.hasty, len(all), func(ctx context.Context, prober *worker, i int) {
		_, _ = prober.client.do(ctx, f.anyNode(), versions.call(http.MethodDelete, versionName{all[i].Key, all[i].ID})) // most are refused
	})
	_, _ = f.admin.startJob(api.XactionStart{Kind: xact.EC, Bucket: undoBucket}) // a fault may prevent that
	f.vacuum()
	return err == nil
}

type undoVersion struct {
	Key string
	ID  string `xml:"VersionId"`
}

func (u *undoLog) versions() ([]undoVersion, error) {
	r, err := u.world.send(&call{method: http.MethodGet, path: "/" + undoBucket, query: "versions="})
	if err != nil {
		return nil, err
	}
	var page struct{ Version, DeleteMarker []undoVersion }
	must(xml.Unmarshal(r.body, &page))
	return append(page.Version, page.DeleteMarker...), nil
}

// restoreSnapshot starts a rollback, and at once makes changes that it must leave alone.
func (f *fault) restoreSnapshot() bool {
	u := f.undoLog
	if u == nil || len(u.snapshots) == 0 || u.followRollback() != nil || u.rolling != nil {
		return false
	}
	s := oneOf(f.random, u.snapshots...)
	if u.checkSnapshot(s) != nil {
		return false
	}
	u.rolling = &bucketRollback{}
	for _, key := range u.keys {
		u.rolling.changes = append(u.rolling.changes, u.timeline.begin(key, s.seen[key], f.now()))
	}
	r, err := f.send(&call{method: http.MethodPost, path: undoPath + "/rollback", body: fmt.Appendf(nil, `{"snapshot":%q}`, s.name)})
	if err != nil {
		f.say("the rollback may not have begun: %v", err)
		return false
	}
	var job api.Xaction
	must(json.Unmarshal(r.body, &job))
	u.rolling.job = job.ID
	u.rolling.started = f.now()
	u.timeline.answer(u.rolling.started, unanswered, u.rolling.changes...)
	f.burst(f.hasty, undoKeys/3, u.change)
	return true
}

// followRollback notes the end of the rollback. It returns an error until then.
func (u *undoLog) followRollback() error {
	if u.rolling == nil || u.rolling.job == "" {
		return nil
	}
	return u.world.admin.do(func(ctx context.Context, c *api.Client) error {
		job, err := c.Xaction(ctx, u.rolling.job)
		if err != nil {
			return err
		}
		skipped := job.State == "failed" && strings.Contains(job.Error, "after the rollback began")
		if job.State != "completed" && !skipped {
			return fmt.Errorf("it is %s: %s", job.State, job.Error)
		}
		u.timeline.answer(u.rolling.started, u.world.now(), u.rolling.changes...)
		u.rolling = nil
		return nil
	})
}

// read gets every key of the bucket or of a snapshot.
func (u *undoLog) read(bucket string) (moment, error) {
	w, m := u.world, moment{}
	for _, key := range u.keys {
		r, err := w.client.do(w.ctx, w.currentNode(), &call{method: http.MethodGet, path: "/" + bucket + "/" + key})
		if err == nil && r.status == http.StatusNotFound && bytes.Contains(r.body, []byte("NoSuchKey")) {
			continue
		}
		if err != nil || r.status != http.StatusOK {
			return nil, fmt.Errorf("GET %s/%s: %s%s", bucket, key, class(r, err), reason(r, err))
		}
		value, err := DecodeValue(r.body)
		value.Key = key
		if err != nil || !bytes.Equal(r.body, value.Bytes()) {
			u.report(WrongBytes, "%s/%s: %v", bucket, key, err)
		}
		m[key] = value
	}
	return m, nil
}

func (u *undoLog) report(kind Wrong, format string, args ...any) {
	u.world.ledger.violation(&Violation{Kind: kind, Message: fmt.Sprintf(format, args...)})
}

// checkSnapshot requires that a snapshot is of one moment and stays the same. An error means that a request has failed.
func (u *undoLog) checkSnapshot(s *bucketSnapshot) error {
	bucket := undoBucket + "--" + s.name
	m, err := u.read(bucket)
	if err != nil {
		return err
	}
	r, err := u.world.send(&call{method: http.MethodGet, path: "/" + bucket})
	if err != nil {
		return err
	}
	var page struct {
		Keys []string `xml:"Contents>Key"`
	}
	must(xml.Unmarshal(r.body, &page))
	if !slices.Equal(page.Keys, sortedKeys(m)) {
		u.report(Lost, "%s lists %v, but has %v", bucket, page.Keys, sortedKeys(m))
	}
	if err := u.timeline.check(m, s.from, s.to); err != nil {
		u.report(Lost, "%s: %v", bucket, err)
	}
	for _, key := range u.keys {
		if s.seen != nil && s.seen[key] != m[key] && !u.timeline.inDoubt(key, m[key]) {
			u.report(Lost, "%s/%s has changed from %v to %v", bucket, key, s.seen[key].ID, m[key].ID)
		}
	}
	u.mu.Lock()
	defer u.mu.Unlock()
	s.seen = m
	return nil
}

// check judges the bucket and all snapshots. An error means that a request has failed.
func (u *undoLog) check() error {
	_ = u.followRollback() // it need not end during a fault
	from := u.world.now()
	m, err := u.read(undoBucket)
	if err != nil {
		return err
	}
	if err := u.timeline.check(m, from, from); err != nil {
		u.report(Lost, "%s: %v", undoBucket, err)
	}
	for _, s := range u.snapshots {
		err = cmp.Or(err, u.checkSnapshot(s))
	}
	return err
}

func (u *undoLog) promises(by int64) (all []promise) {
	u.mu.Lock()
	defer u.mu.Unlock()
	for _, s := range u.snapshots {
		for key, value := range s.seen {
			if s.to <= by {
				all = append(all, promise{name: key, values: []ID{value.ID}})
			}
		}
	}
	return all
}

// empty removes the snapshots and deletes the keys, and requires that their versions go without a command.
func (u *undoLog) empty() {
	w := u.world
	w.await("the snapshots and keys are removed", idleMax, func() error {
		r, err := w.send(&call{method: http.MethodGet, path: undoPath + "/snapshots"})
		if err != nil {
			return err
		}
		remove := func(path string) {
			_, failure := w.send(&call{method: http.MethodDelete, path: path})
			err = cmp.Or(err, failure)
		}
		var list api.BucketSnapshotList
		must(json.Unmarshal(r.body, &list))
		for _, s := range list.Snapshots {
			remove(undoPath + "/snapshots/" + s.Name)
		}
		for _, key := range u.keys {
			remove("/" + undoBucket + "/" + key)
		}
		return err
	})
	w.await("undo frees all versions", recoverMax, func() error {
		left, err := u.versions()
		if len(left) > 0 {
			return fmt.Errorf("%d are left", len(left))
		}
		return err
	})
}
