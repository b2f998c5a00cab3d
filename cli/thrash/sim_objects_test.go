//go:build simulation

package thrash

import (
	"bytes"
	"context"
	"encoding/xml"
	"fmt"
	"net/http"
	"slices"
	"sync"

	"github.com/ais/ais"
	api "github.com/ais/ais/api/client"
)

const versionsBucket = "versions"

// objectLog remembers which objects or versions of a bucket must exist. Each is written once, so nothing hides its loss
// or its return.
type objectLog struct {
	world  *world
	bucket string

	mu  sync.Mutex
	all []*loggedObject // those whose PUT was acknowledged
}

type loggedObject struct {
	name         versionName
	value        Value
	acknowledged int64
	is           presence // guarded by objectLog.mu
}

type versionName struct{ key, id string }

const nullVersion = "null"

func (n versionName) query() string {
	if n.id == nullVersion {
		return ""
	}
	return "versionId=" + n.id
}

func (b *objectLog) call(method string, name versionName) *call {
	k := &call{method: method, path: "/" + b.bucket + "/" + name.key, query: name.query()}
	if b.bucket == lockedBucket && method == http.MethodDelete {
		k.header = map[string]string{"X-Amz-Bypass-Governance-Retention": "true"}
	}
	return k
}

// objectLogs returns those that the scenario has.
func (w *world) objectLogs() []*objectLog {
	all := except([]*objectLog{w.versions, w.cold, w.locked, w.expiring}, nil)
	if w.large != nil {
		all = append(all, &w.large.objectLog)
	}
	return all
}

func (w *world) createVersionsBucket() {
	w.createBucket(versionsBucket, w.shape.versions)
	w.changeBucket("versioning is enabled", versionsBucket, api.BucketChange{Versioning: new("enabled")})
}

// changeVersion adds or deletes an encrypted version of one of a few keys.
func (w *world) changeVersion(ctx context.Context, prober *worker, i int) {
	if i%3 != 2 {
		key := fmt.Sprint("key", prober.random.IntN(12))
		w.versions.put(ctx, prober, key, prober.size(), map[string]string{"X-Amz-Server-Side-Encryption": "AES256"})
	} else if all := w.versions.with(there, either, gone); len(all) > 0 {
		w.versions.remove(ctx, prober, oneOf(prober.random, all...))
	}
}

// with returns the objects that are in one of some states, the oldest first.
func (b *objectLog) with(states ...presence) []*loggedObject {
	b.mu.Lock()
	defer b.mu.Unlock()
	return slices.DeleteFunc(slices.Clone(b.all), func(o *loggedObject) bool { return !slices.Contains(states, o.is) })
}

// nextValue returns a new value, and names it in the headers of its request.
func nextValue(prober *worker, key string, size int64, header map[string]string) Value {
	prober.sequence++
	value := Value{Run: prober.number, ID: ID{uint32(prober.id), prober.sequence}, Key: key, Size: size}
	header["X-Amz-Meta-"+metaName] = value.String()
	return value
}

func (b *objectLog) put(ctx context.Context, prober *worker, key string, size int64, header map[string]string) {
	value := nextValue(prober, key, size, header)
	r, err := prober.client.do(ctx, prober.pickNode(), &call{method: http.MethodPut, path: "/" + b.bucket + "/" + key, body: value.Bytes(), header: header})
	if err == nil && r.status == http.StatusOK {
		b.add(value, r)
	}
}

// add logs an object by the reply that has acknowledged it.
func (b *objectLog) add(value Value, r *reply) {
	o := &loggedObject{name: versionName{value.Key, nullVersion}, value: value, acknowledged: b.world.now(), is: there}
	if isDue(value.Key) {
		o.is = either
	}
	if id := r.header.Get("X-Amz-Version-Id"); id != "" {
		o.name.id = id
	}
	b.mu.Lock()
	defer b.mu.Unlock()
	b.all = append(b.all, o)
}

func (b *objectLog) remove(ctx context.Context, prober *worker, o *loggedObject) {
	b.advance(o, there, either)
	r, err := prober.client.do(ctx, prober.pickNode(), b.call(http.MethodDelete, o.name))
	if err == nil && r.status == http.StatusNoContent {
		b.advance(o, either, gone)
	}
}

func (b *objectLog) advance(o *loggedObject, from, to presence) {
	b.mu.Lock()
	defer b.mu.Unlock()
	if o.is == from {
		o.is = to
	}
}

func (b *objectLog) promises(by int64) (all []promise) {
	for _, o := range b.with(there) {
		if o.acknowledged <= by {
			all = append(all, promise{name: o.name.key, values: []ID{o.value.ID}})
		}
	}
	for _, o := range b.with(gone) {
		all = append(all, promise{name: o.name.key, optional: true, replaced: []ID{o.value.ID}})
	}
	return all
}

func (b *objectLog) list() (map[versionName]bool, error) {
	r, err := b.world.send(&call{method: http.MethodGet, path: "/" + b.bucket, query: "versions="})
	if err != nil {
		return nil, err
	}
	var page struct {
		Version []struct {
			Key string
			ID  string `xml:"VersionId"`
		}
	}
	must(xml.Unmarshal(r.body, &page))
	listed := map[versionName]bool{}
	for _, v := range page.Version {
		listed[versionName{v.Key, v.ID}] = true
	}
	return listed, nil
}

// check compares the bucket with what was acknowledged. An error means that a request has failed.
func (b *objectLog) check() error {
	listed, err := b.list()
	if err != nil {
		return err
	}
	wrong := func(kind Wrong, o *loggedObject) {
		b.world.ledger.violation(&Violation{Kind: kind, Message: fmt.Sprintf("version %s of %s", o.name.id, o.name.key)})
	}
	for _, o := range b.with(gone) {
		if listed[o.name] {
			wrong(Resurrected, o)
		}
	}
	for _, o := range b.with(there) {
		if !listed[o.name] {
			wrong(Lost, o)
			continue
		}
		r, err := b.world.send(b.call(http.MethodGet, o.name))
		if err != nil {
			return err
		}
		if !bytes.Equal(r.body, o.value.Bytes()) {
			wrong(WrongBytes, o)
		}
		if b.world.shape.ranges && o.value.Size > ais.BlockSize {
			if err := b.checkRange(o); err != nil {
				return err
			}
		}
	}
	return nil
}

// send makes one request, and takes any status but success for an error.
func (w *world) send(k *call) (*reply, error) {
	r, err := w.client.do(w.ctx, w.currentNode(), k)
	if err != nil || r.status >= http.StatusMultipleChoices {
		return nil, fmt.Errorf("%s %s: %s%s", k.method, k.path, class(r, err), reason(r, err))
	}
	return r, nil
}
