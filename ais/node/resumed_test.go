package node

import (
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"

	api "github.com/ais/ais/api/client"
	"github.com/ais/ais/cmap/control"
)

func (r *running) resume() {
	r.t.Helper()
	_, err := r.client.ChangeConfig(r.t.Context(), api.SettingsChange{string(control.RemoteReadOnly): new("false")})
	mustSucceed(r.t, err)
}

func TestACopySendsNoEventsUntilResumed(t *testing.T) {
	t.Parallel()
	received := make(chan string, 100)
	hook := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, q *http.Request) {
		body, _ := io.ReadAll(q.Body)
		received <- string(body)
	}))
	defer hook.Close()
	next := func() (body string) {
		cacheEventually(t, "a message", func() error {
			if len(received) == 0 {
				return fmt.Errorf("none has arrived")
			}
			return nil
		})
		return <-received
	}
	cfg := serverConfig(t, t.TempDir())
	n := start(t, cfg)
	n.bucket("photos")
	n.put("photos", "a", "the original's")
	_, err := n.client.ChangeConfig(t.Context(), api.SettingsChange{"notify.webhooks": new("hook=" + hook.URL)})
	mustSucceed(t, err)
	s3 := &cachedBucket{cacheRig: &cacheRig{http: hook.Client()}, t: t}
	s3.want(200, s3.send(n, "PUT", "/photos?notification", []byte(`<NotificationConfiguration><QueueConfiguration>`+
		`<Queue>arn:ais:sqs::hook:webhook</Queue><Event>s3:ObjectRemoved:*</Event></QueueConfiguration></NotificationConfiguration>`)))
	n.stop()

	n = start(t, serverConfig(t, readFiles(t, cfg.Dir).restore(t)))
	defer n.stop()
	mustSucceed(t, n.client.Delete(t.Context(), "photos", "a", ""))
	_, err = n.client.ChangeConfig(t.Context(), api.SettingsChange{"notify.status": new("hook")})
	mustSucceed(t, err)
	if got := next(); !strings.Contains(got, "this cluster is suspended") || !n.suspended() { // it takes longer than an event
		t.Fatalf("got %s, want a note and a message that the cluster is suspended", got)
	}
	n.resume()
	for !strings.Contains(next(), "ObjectRemoved:Delete") {
	}
}

// The backup has a tombstone of "again", which the original has written again since. A copy of a running server gives such
// tombstones new stamps.
func TestOnlyDeletionsSinceARestoreAreReplicated(t *testing.T) {
	t.Parallel()
	far := start(t, serverConfig(t, t.TempDir()))
	defer far.stop()
	far.bucket("copies")
	cfg := serverConfig(t, t.TempDir())
	n := start(t, cfg)
	n.remote("far", far)
	n.bucket("photos")
	_, err := n.client.ChangeBucket(t.Context(), "photos", api.BucketChange{Replicate: new("far/copies/p")})
	mustSucceed(t, err)
	await := func(want ...string) {
		t.Helper()
		cacheEventually(t, "the copies", func() error {
			if got := far.names("copies"); !slices.Equal(got, want) {
				return fmt.Errorf("got %q, want %q", got, want)
			}
			return nil
		})
	}
	n.put("photos", "again", "first")
	n.put("photos", "deleted", "x")
	await("p/again", "p/deleted")
	mustSucceed(t, n.client.Delete(t.Context(), "photos", "again", ""))
	backup := readFiles(t, cfg.Dir)
	n.put("photos", "again", "only the destination will have this")
	n.put("photos", "lost", "x")
	await("p/again", "p/deleted", "p/lost")
	n.stop()

	n = start(t, serverConfig(t, backup.restore(t)))
	defer n.stop()
	mustSucceed(t, n.client.Delete(t.Context(), "photos", "deleted", ""))
	n.put("photos", "new", "x")
	n.resume()
	await("p/again", "p/lost", "p/new")
}
