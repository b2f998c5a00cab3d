package integration

import (
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"net/url"
	"slices"
	"sync"
	"testing"

	api "github.com/ais/ais/api/client"
)

// TestWebhookAfterCrash: what was acknowledged is told, though the node is killed right after, and the webhook was not there.
func TestWebhookAfterCrash(t *testing.T) {
	t.Parallel()
	notifyAfterCrash(t)
}

func notifyAfterCrash(t testing.TB) {
	var mu sync.Mutex
	up, got := false, map[string]bool{}
	hook := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		mu.Lock()
		defer mu.Unlock()
		var event struct{ EventName, Key string }
		if err := json.NewDecoder(r.Body).Decode(&event); err != nil || !up {
			w.WriteHeader(http.StatusServiceUnavailable)
			return
		}
		got[event.EventName+" "+event.Key] = true
	}))
	t.Cleanup(hook.Close)
	n := startNode(t)
	c := newRaw(n)
	address := "orders=" + hook.URL
	if err := c.rest(t.Context(), "PATCH", "/v1/config", api.SettingsChange{"notify.webhooks": &address}, nil); err != nil {
		t.Fatal(err)
	}
	c.makeBucket(t, "told")
	rules := []byte(`<NotificationConfiguration><QueueConfiguration><Queue>arn:ais:sqs::orders:webhook</Queue><Event>s3:ObjectCreated:*</Event>` +
		`<Event>s3:ObjectRemoved:*</Event></QueueConfiguration></NotificationConfiguration>`)
	timed(t, "configured-s", func() {
		eventually(t, hangMax, "the configuration is taken", func() error {
			r, err := c.do(t.Context(), call{method: "PUT", path: "/told", query: url.Values{"notification": {""}}, body: rules})
			if err == nil && r.status != http.StatusOK {
				err = fmt.Errorf("%d: %s", r.status, r.body)
			}
			return err
		})
	})
	var want []string
	for i := range 20 {
		key := fmt.Sprintf("cat%d", i)
		c.must(t, call{method: "PUT", path: "/told/" + key, body: []byte("meow")})
		want = append(want, "s3:ObjectCreated:Put told/"+key)
	}
	c.must(t, call{method: "DELETE", path: "/told/cat0"})
	want = append(want, "s3:ObjectRemoved:Delete told/cat0")
	n.kill()
	mu.Lock()
	up = true
	mu.Unlock()
	n.start()
	timed(t, "delivered-s", func() {
		eventually(t, hangMax, "all is told", func() error {
			mu.Lock()
			defer mu.Unlock()
			if i := slices.IndexFunc(want, func(e string) bool { return !got[e] }); i >= 0 {
				return fmt.Errorf("%d of %d events came, %s has not", len(got), len(want), want[i])
			}
			return nil
		})
	})
}
