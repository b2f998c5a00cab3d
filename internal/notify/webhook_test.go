package notify

import (
	"encoding/json"
	"fmt"
	"net/http"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/ais/ais"
)

// workshop is a webhook with a number of workers. It finishes a request even if ais has abandoned it.
type workshop struct {
	t        *testing.T
	workers  chan struct{}
	needs    func(key string) time.Duration
	requests atomic.Int64
}

func startWorkshop(s *shop, workers int, timeout time.Duration, needs func(key string) time.Duration) *workshop {
	w := &workshop{t: s.t, workers: make(chan struct{}, workers), needs: needs}
	s.config.Client = &http.Client{Transport: w}
	s.config.Webhooks = func() []Webhook {
		return []Webhook{{Name: "orders", URL: "http://shop.example.org/", Timeout: timeout}}
	}
	s.start()
	return w
}

func (w *workshop) RoundTrip(r *http.Request) (*http.Response, error) {
	var m message
	if err := json.NewDecoder(r.Body).Decode(&m); err != nil {
		return nil, err
	}
	w.requests.Add(1)
	done := make(chan struct{})
	go func() {
		w.workers <- struct{}{}
		select {
		case <-time.After(w.needs(strings.TrimPrefix(m.Key, "photos/"))):
		case <-w.t.Context().Done():
		}
		<-w.workers
		close(done)
	}()
	select {
	case <-done:
		return &http.Response{StatusCode: http.StatusOK, Body: http.NoBody, Request: r}, nil
	case <-r.Context().Done():
		return nil, r.Context().Err()
	}
}

func always(d time.Duration) func(string) time.Duration {
	return func(string) time.Duration { return d }
}

func (s *shop) countsAfter(d time.Duration) *Counts {
	<-time.After(d)
	synctest.Wait()
	return s.sender.countsOf("orders")
}

func TestASlowWebhookGetsEachEventOnce(t *testing.T) {
	const events = 60
	slowsDown := func(key string) time.Duration { // when it already has many requests
		if len(key) < 2 || key < "30" {
			return time.Millisecond
		}
		return 50 * time.Second
	}
	for name, test := range map[string]struct {
		workers         int
		needs           func(string) time.Duration
		timeout, within time.Duration
	}{
		"scanner":      {events, always(12 * time.Second), 0, 3 * time.Minute},
		"thumbnailer":  {1, always(2 * time.Second), 0, 3 * time.Minute},
		"one, slow":    {1, always(55 * time.Second), 0, time.Hour},
		"slows down":   {1, slowsDown, 0, 30 * time.Minute},
		"with timeout": {events, always(90 * time.Second), 10 * time.Minute, 20 * time.Minute},
	} {
		synctest.Test(t, func(t *testing.T) {
			s := newShop(t)
			for i := range events {
				s.keep(CreatedPut, fmt.Sprint(i%55))
				<-time.After(time.Millisecond) // the events are sent in this order
			}
			w := startWorkshop(s, test.workers, test.timeout, test.needs)
			c := s.countsAfter(test.within)
			if w.requests.Load() != events || c.Sent.Load() != events || c.Failed.Load() != 0 || c.Waiting.Load() != 0 {
				t.Errorf("%s: got %d requests; %d events were sent, %d have failed and %d wait",
					name, w.requests.Load(), c.Sent.Load(), c.Failed.Load(), c.Waiting.Load())
			}
		})
	}
}

// Otherwise a new primary would repeat all of them.
func TestEventsOfASlowWebhookAreDeletedAsTheyAreDelivered(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newShop(t)
		for i := range trialSize {
			s.keep(CreatedPut, fmt.Sprint(i))
		}
		startWorkshop(s, 1, 0, always(20*time.Second))
		if got := s.countsAfter(10*time.Minute + 5*time.Second).Waiting.Load(); got != trialSize-30 {
			t.Errorf("after 30 answers %d of %d events wait", got, trialSize)
		}
	})
}

func TestAWebhookThatTimesOutIsSparedAndNamed(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newShop(t)
		for i := range trialSize {
			s.keep(CreatedPut, fmt.Sprint(i))
		}
		w := startWorkshop(s, 1000, 0, always(90*time.Second))
		if f := s.countsAfter(defaultTimeout + time.Second).Failure(); f == nil || !strings.Contains(f.Err.Error(), "notify.webhook_timeouts") {
			t.Errorf("got the failure %v, want one that names the setting", f)
		}
		s.countsAfter(9 * defaultTimeout)
		if got := w.requests.Load(); got > 11*requestsMin {
			t.Errorf("got %d requests in ten minutes", got)
		}
	})
}

func TestAnEventThatHangsDelaysNoOtherKey(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newShop(t)
		s.keep(CreatedPut, "hangs")
		s.keep(RemovedDelete, "hangs")
		startWorkshop(s, 1000, 0, func(key string) time.Duration {
			if key == "hangs" {
				return 24 * time.Hour
			}
			return time.Millisecond
		})
		for i := range int64(100) {
			s.keep(CreatedPut, fmt.Sprint(i))
			if got := s.countsAfter(stragglerWait + 2*lookEvery).Sent.Load(); got != i+1 {
				t.Fatalf("%d of %d events were sent", got, i+1)
			}
		}
		if s.sender.countsOf("orders").Failure() == nil {
			t.Error("the event that hangs is not reported")
		}
	})
}

func TestRepeatsOfEventsThatHangLeaveRoomForOtherKeys(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newShop(t)
		for i := range 3 * requestsMin {
			s.keep(CreatedPut, fmt.Sprint("hangs", i))
		}
		startWorkshop(s, 1000, 0, func(key string) time.Duration {
			if strings.HasPrefix(key, "hangs") {
				return 24 * time.Hour
			}
			return time.Millisecond
		})
		s.countsAfter(10 * defaultTimeout) // each has timed out
		for i := range int64(100) {
			s.keep(CreatedPut, fmt.Sprint(i))
			if got := s.countsAfter(stragglerWait + 2*lookEvery).Sent.Load(); got != i+1 {
				t.Fatalf("%d of %d events were sent", got, i+1)
			}
		}
	})
}

func TestEventsThatHaveTimedOutArriveOnceTheWebhookRecovers(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newShop(t)
		for i := range 20 {
			s.keep(CreatedPut, fmt.Sprint(i))
		}
		const outage = 10 * defaultTimeout
		recovery := time.Now().Add(outage)
		startWorkshop(s, 1000, 0, func(string) time.Duration {
			if time.Now().Before(recovery) {
				return 24 * time.Hour
			}
			return time.Millisecond
		})
		if got := s.countsAfter(outage + defaultTimeout + 2*pauseMax).Sent.Load(); got != 20 {
			t.Errorf("%d of 20 events were sent", got)
		}
	})
}

func TestParseTimeouts(t *testing.T) {
	got, err := ParseTimeouts("a=90s,  b=1h")
	if err != nil || len(got) != 2 || got["a"] != 90*time.Second || got["b"] != time.Hour {
		t.Errorf("got %v, %v", got, err)
	}
	for _, text := range []string{"5m", "=5m", "a=", "a=soon", "a=0", "a=2h", "a=1m a=2m", "a=1,5m"} {
		if _, err := ParseTimeouts(text); !ais.IsKind(err, ais.Invalid) {
			t.Errorf("%q: got %v", text, err)
		}
	}
}
