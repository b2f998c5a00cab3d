package integration

import (
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"sync"
	"testing"

	api "github.com/ais/ais/api/client"
)

// TestWarningsReachAWebhook follows the warning of a silent bucket through a change of primary.
func TestWarningsReachAWebhook(t *testing.T) {
	t.Parallel() // it mostly waits
	var mu sync.Mutex
	changes := map[int][]string{} // by number, which a repeat has too
	hook := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		var m struct {
			Number       int
			Began, Ended []string
		}
		if err := json.NewDecoder(r.Body).Decode(&m); err != nil {
			t.Error(err)
		}
		mu.Lock()
		defer mu.Unlock()
		changes[m.Number] = []string{"began " + strings.Join(m.Began, "\n"), "ended " + strings.Join(m.Ended, "\n")}
	}))
	t.Cleanup(hook.Close)
	count := func(verb, text string) (n int) {
		mu.Lock()
		defer mu.Unlock()
		for _, change := range changes {
			if slices.ContainsFunc(change, func(s string) bool { return strings.HasPrefix(s, verb) && strings.Contains(s, text) }) {
				n++
			}
		}
		return n
	}
	await := func(verb, text string, meanwhile func()) {
		t.Helper()
		eventually(t, hangMax, verb+" "+text, func() error {
			if meanwhile(); count(verb, text) == 0 {
				return errUnlike
			}
			return nil
		})
	}

	f := startFleet(t, 3)
	f.set(map[string]string{"cluster.lease": testLease})
	f.awaitVoters(hangMax, f.nodes[0], 3)
	primary := f.primary(hangMax, f.nodes[0])
	c := newRaw(f.others(primary)[0])
	err := c.rest(t.Context(), "PATCH", "/v1/config", api.SettingsChange{"notify.status": new("ops")}, nil)
	wantTexts(t, fmt.Sprint(err), "there is no webhook or broker")
	f.set(map[string]string{"notify.webhooks": "ops=" + hook.URL, "notify.status": "ops"})
	c.makeBucket(t, "backups")
	importOK(t, c.rest(t.Context(), "PATCH", "/v1/buckets/backups", api.BucketChange{ExpectWrite: new("3s")}, nil))
	const silent = "bucket backups expects a write"
	await("began", silent, func() {})

	primary.kill()
	await("began", fmt.Sprintf("node %s (%s) is down", f.id(primary), primary.address()), func() {})
	if began, ended := count("began", silent), count("ended", silent); began != 1 || ended != 0 {
		t.Errorf("the warning has begun %d times and ended %d times, want 1 and 0", began, ended)
	}
	await("ended", silent, func() {
		if _, err := c.do(t.Context(), call{method: "PUT", path: "/backups/dump", body: []byte("rows")}); err != nil {
			t.Log(err)
		}
	})
}
