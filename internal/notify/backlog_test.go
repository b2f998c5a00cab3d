package notify

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net/http"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/ais/ais"
)

// delivery is a running Sender with one webhook. The path of its URL selects how the receiver answers.
type delivery struct {
	shelf
	sender *Sender
	path   atomic.Value // a string; empty removes the webhook
	lists  atomic.Int64
	posts  atomic.Int64
	added  int
	stop   func()

	source    atomic.Pointer[ais.Bucket]
	recovered atomic.Bool // the receiver accepts everything, whatever the path
}

func startDelivery(t *testing.T, path string) *delivery {
	d := &delivery{shelf: shelf{bodies: map[string]string{}}}
	d.setPath(path)
	d.source.Store(&ais.Bucket{})
	d.sender = NewSender(SenderConfig{Webhooks: d.webhooks, Bucket: func() (*ais.Bucket, bool) { return &d.bucket, true },
		Sources: func() []*ais.Bucket { return []*ais.Bucket{d.source.Load()} },
		Open:    d.open, Delete: d.delete, Client: &http.Client{Transport: d}, Log: slog.New(slog.DiscardHandler),
		List: func(ctx context.Context, r *ais.ListRequest) (*ais.ListPage, error) {
			if d.lists.Add(1) > 10000 {
				t.Error("the sender spins")
				<-ctx.Done()
			}
			return d.list(ctx, r)
		}})
	ctx, cancel := context.WithCancel(t.Context())
	var run sync.WaitGroup
	run.Go(func() { d.sender.Run(ctx) })
	d.stop = func() {
		cancel()
		run.Wait()
	}
	t.Cleanup(d.stop)
	return d
}

func (d *delivery) setPath(path string) { d.path.Store(path) }

func (d *delivery) webhooks() []Webhook {
	if path := d.path.Load().(string); path != "" {
		return []Webhook{{Name: "orders", URL: "http://shop.example.org" + path}}
	}
	return nil
}

func (d *delivery) RoundTrip(r *http.Request) (*http.Response, error) {
	d.posts.Add(1)
	status := http.StatusOK
	switch r.URL.Path {
	case "/hangs":
		<-r.Context().Done()
		return nil, r.Context().Err()
	case "/refuses":
		status = http.StatusNotFound
	case "/fails":
		status = http.StatusServiceUnavailable
	case "/judges": // an event may hold the status for it
		_, _ = fmt.Fscan(r.Body, &status)
	}
	if d.recovered.Load() {
		status = http.StatusOK
	}
	return &http.Response{StatusCode: status, Body: http.NoBody, Request: r}, nil
}

func (d *delivery) add(events int) { d.addWith(events, "{}") }

func (d *delivery) addWith(events int, body string) {
	d.mu.Lock()
	defer d.mu.Unlock()
	for range events {
		d.added++
		d.bodies[fmt.Sprintf("orders/%06d", d.added)] = body
	}
}

// expect lets three seconds pass, and checks the counts.
func (d *delivery) expect(t *testing.T, when string, sent, waiting int64) {
	t.Helper()
	<-time.After(3 * time.Second)
	synctest.Wait()
	if c := d.sender.countsOf("orders"); c.Sent.Load() != sent || c.Waiting.Load() != waiting {
		t.Errorf("%s: got %d sent and %d waiting, want %d and %d", when, c.Sent.Load(), c.Waiting.Load(), sent, waiting)
	}
}

func TestIdleSenderListsOncePerSecond(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		d := startDelivery(t, "/accepts")
		<-time.After(time.Minute)
		if got := d.lists.Load(); got > 61 {
			t.Errorf("got %d listings in a minute, want at most 61", got)
		}
		d.add(1)
		d.expect(t, "after an event", 1, 0)
	})
}

func TestBacklogIsCountedAndFollowsACorrectedURL(t *testing.T) {
	for _, path := range []string{"/refuses", "/hangs"} {
		synctest.Test(t, func(t *testing.T) {
			d := startDelivery(t, path)
			d.add(150)
			d.expect(t, path, 0, 150)
			<-time.After(5 * time.Minute) // the pause between rounds is at its longest
			d.add(1000)
			d.expect(t, path+", with more than a page", 0, 1150)
			d.setPath("/accepts")
			d.expect(t, path+", corrected", 1150, 0)
		})
	}
}

func TestRemovedWebhookGetsNoMoreRequests(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		d := startDelivery(t, "/refuses")
		d.add(5)
		d.expect(t, "configured", 0, 5)
		d.setPath("")
		d.expect(t, "removed", 0, 0)
		before := d.posts.Load()
		<-time.After(5 * time.Minute)
		if got := d.posts.Load() - before; got != 0 {
			t.Errorf("got %d requests after the removal", got)
		}
		d.setPath("/refuses")
		d.expect(t, "configured again", 0, 5)
		d.stop()
		d.expect(t, "on a former primary", 0, 0)
	})
}

func TestRuleWithoutItsDestinationIsReported(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		d := startDelivery(t, "")
		rules := Configuration{Rules: []Rule{{Queue: "arn:ais:sqs::orders:webhook", Events: []string{CreatedPut}}}}
		d.source.Store(&ais.Bucket{Properties: map[string]string{Property: string(rules.Append(nil))}})
		d.add(5)
		d.expect(t, "not configured", 0, 5)
		c := d.sender.countsOf("orders")
		if f := c.Failure(); f == nil || !errors.Is(f.Err, errMissing) || c.Failed.Load() == 0 {
			t.Errorf("got the failure %v and %d failed deliveries", f, c.Failed.Load())
		}
		d.setPath("/accepts")
		d.expect(t, "configured", 5, 0)
	})
}

func TestFailingEventsBlockNoLaterOnes(t *testing.T) {
	for _, test := range []struct {
		status string
		events int64
		rounds time.Duration
	}{{"400", 100, 1}, {"422", 900, 1}, {"400", 1100, 2}, {"500", 200, 3}} {
		synctest.Test(t, func(t *testing.T) {
			d := startDelivery(t, "/judges")
			d.addWith(int(test.events), test.status)
			<-time.After(3 * time.Minute)
			d.add(5)
			<-time.After(test.rounds * pauseMax)
			d.expect(t, fmt.Sprint(test), 5, test.events)
			d.setPath("/accepts")
			d.expect(t, fmt.Sprint(test, ", corrected"), 5+test.events, 0)
		})
	}
}

func TestARoundIsBoundedAndLosesNothing(t *testing.T) {
	for path, want := range map[string]int64{"/refuses": refusedMax, "/fails": trialSize} {
		synctest.Test(t, func(t *testing.T) {
			d := startDelivery(t, path)
			synctest.Wait()
			d.add(1500)
			<-time.After(lookEvery * 3 / 2)
			if got := d.posts.Load(); got != want {
				t.Errorf("%s: got %d requests in a round, want %d", path, got, want)
			}
			d.recovered.Store(true)
			d.expect(t, path+", recovered", 1500, 0)
		})
	}
}
