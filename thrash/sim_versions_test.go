//go:build simulation

package thrash

import (
	"bytes"
	"context"
	"encoding/xml"
	"fmt"
	"net/http"
	"sync"

	"github.com/ais/ais/api"
)

const versionsBucket = "versions"

// versionLog adds and deletes encrypted versions of a few keys, and remembers which must exist.
type versionLog struct {
	world *world
	mu    sync.Mutex
	all   []*storedVersion // those whose PUT was acknowledged
}

type storedVersion struct {
	id    string
	value Value
	is    presence
}

func (v *storedVersion) call(method string) *call {
	return &call{method: method, path: "/" + versionsBucket + "/" + v.value.Key, query: "versionId=" + v.id}
}

func newVersionLog(w *world) *versionLog {
	w.createBucket(versionsBucket, w.shape.versions)
	w.await("versioning is enabled", formMax, func() error {
		return w.admin.do(func(ctx context.Context, c *api.Client) error {
			_, err := c.ChangeBucket(ctx, versionsBucket, api.BucketChange{Versioning: new("enabled")})
			return err
		})
	})
	return &versionLog{world: w}
}

func (b *versionLog) change(ctx context.Context, prober *worker, i int) {
	if i%3 == 2 {
		b.deleteOne(ctx, prober)
		return
	}
	prober.sequence++
	value := Value{Run: prober.number, ID: ID{uint32(prober.id), prober.sequence}, Key: fmt.Sprint("key", prober.random.IntN(12)), Size: prober.size()}
	r, err := prober.client.do(ctx, prober.pickNode(), &call{method: http.MethodPut, path: "/" + versionsBucket + "/" + value.Key, body: value.Bytes(),
		header: map[string]string{"X-Amz-Server-Side-Encryption": "AES256"}})
	if err == nil && r.status == http.StatusOK {
		b.mu.Lock()
		defer b.mu.Unlock()
		b.all = append(b.all, &storedVersion{id: r.header.Get("X-Amz-Version-Id"), value: value, is: there})
	}
}

func (b *versionLog) deleteOne(ctx context.Context, prober *worker) {
	b.mu.Lock()
	defer b.mu.Unlock()
	if len(b.all) == 0 {
		return
	}
	v := oneOf(prober.random, b.all...)
	r, err := prober.client.do(ctx, prober.pickNode(), v.call(http.MethodDelete))
	if err == nil && r.status == http.StatusNoContent {
		v.is = gone
	} else if v.is == there {
		v.is = either
	}
}

type versionName struct{ key, id string }

func (b *versionLog) list() (map[versionName]bool, error) {
	r, err := b.world.send(&call{method: http.MethodGet, path: "/" + versionsBucket, query: "versions="})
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
func (b *versionLog) check() error {
	listed, err := b.list()
	if err != nil {
		return err
	}
	for _, v := range b.all {
		wrong := func(kind Wrong) {
			b.world.ledger.violation(&Violation{Kind: kind, Message: fmt.Sprintf("version %s of %s", v.id, v.value.Key)})
		}
		shown := listed[versionName{v.value.Key, v.id}]
		switch {
		case v.is == gone && shown:
			wrong(Resurrected)
		case v.is == there && !shown:
			wrong(Lost)
		case v.is == there:
			r, err := b.world.send(v.call(http.MethodGet))
			if err != nil {
				return err
			}
			if !bytes.Equal(r.body, v.value.Bytes()) {
				wrong(WrongBytes)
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
