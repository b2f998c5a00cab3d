package notify

import (
	"context"
	"encoding/json"
	"fmt"
	"log/slog"
	"net/http"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/test/testsize"
)

// shop is an Outbox, a Sender and a webhook that records the events that it gets for each key.
type shop struct {
	shelf
	t       *testing.T
	config  SenderConfig
	sender  *Sender
	outbox  *Outbox
	photos  *ais.Bucket
	version uint64
	skew    time.Duration                 // of the clock that names events
	answer  func(key string) (status int) // may take time

	lock          sync.Mutex
	got           map[string][]string
	total         int
	running, peak int // requests at a time
}

func newShop(t *testing.T) *shop {
	s := &shop{shelf: shelf{bodies: map[string]string{}}, t: t, got: map[string][]string{}}
	s.answer = func(string) int { return http.StatusOK }
	rules := &Configuration{Rules: []Rule{{Queue: "arn:ais:sqs::orders:webhook", Events: []string{"s3:*"}}}}
	s.photos = &ais.Bucket{ID: 1, Name: "photos", Properties: map[string]string{Property: string(rules.Append(nil))}}
	s.outbox = NewOutbox(OutboxConfig{Node: 7, Region: func() string { return "" }, Put: s.put,
		Now:    func() time.Time { return time.Now().Add(s.skew) },
		Bucket: func(context.Context) (*ais.Bucket, error) { return &s.bucket, nil },
		Here:   func(*ais.Bucket, string) bool { return true }})
	s.config = SenderConfig{Webhooks: func() []Webhook { return []Webhook{{Name: "orders", URL: "http://shop.example.org/"}} },
		Bucket: func() (*ais.Bucket, bool) { return &s.bucket, true }, List: s.list, Open: s.open, Delete: s.delete,
		Client: &http.Client{Transport: s}, Log: slog.New(slog.DiscardHandler)}
	return s
}

func (s *shop) start() {
	s.sender = NewSender(s.config)
	s.t.Cleanup(background(s.t.Context(), s.sender.Run))
}

func (s *shop) keep(name, key string) {
	if name != AccessedGet {
		s.version++
	}
	if err := s.outbox.Keep(s.t.Context(), s.photos, Event{Name: name, Object: key, Stamp: ais.MakeStamp(1, 1, 1, s.version)}); err != nil {
		s.t.Fatal(err)
	}
}

func (s *shop) RoundTrip(r *http.Request) (*http.Response, error) {
	var m message
	if err := json.NewDecoder(r.Body).Decode(&m); err != nil {
		return nil, err
	}
	key := strings.TrimPrefix(m.Key, "photos/")
	s.lock.Lock()
	s.running++
	s.peak = max(s.peak, s.running)
	s.lock.Unlock()
	status := s.answer(key)
	s.lock.Lock()
	defer s.lock.Unlock()
	s.running--
	if status == http.StatusOK {
		s.got[key] = append(s.got[key], m.EventName)
		s.total++
	}
	return &http.Response{StatusCode: status, Body: http.NoBody, Request: r}, nil
}

func (s *shop) wantAfter(d time.Duration, total int) {
	s.t.Helper()
	<-time.After(d)
	synctest.Wait()
	s.lock.Lock()
	defer s.lock.Unlock()
	if s.total != total {
		s.t.Fatalf("after %v more: got %d events, want %d", d, s.total, total)
	}
}

func (s *shop) wantOrder(key string, names ...string) {
	s.t.Helper()
	s.lock.Lock()
	defer s.lock.Unlock()
	if !slices.Equal(s.got[key], names) {
		s.t.Errorf("%s: got %q, want %q", key, s.got[key], names)
	}
}

func takes(d time.Duration) func(string) int {
	return func(string) int {
		<-time.After(d)
		return http.StatusOK
	}
}

func TestEachKeyIsInOrderWhateverTheClocksAndAnswers(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newShop(t)
		random := testsize.Random(t)
		var drawing sync.Mutex
		draw := func(limit int) int {
			drawing.Lock()
			defer drawing.Unlock()
			return random.IntN(limit)
		}
		s.answer = func(string) int {
			<-time.After(time.Duration(draw(50_000)) * time.Microsecond)
			if draw(20) == 0 {
				return http.StatusServiceUnavailable
			}
			return http.StatusOK
		}
		for i := range 200 {
			for _, name := range []string{CreatedPut, AccessedGet, RemovedDelete, CreatedCopy} {
				s.skew = time.Duration(draw(1_000_000)) * time.Microsecond
				s.keep(name, fmt.Sprint(i))
			}
		}
		s.start()
		s.wantAfter(time.Hour, 800)
		for i := range 200 {
			s.wantOrder(fmt.Sprint(i), CreatedPut, AccessedGet, RemovedDelete, CreatedCopy)
		}
	})
}

func TestOrderHoldsInABucketThatWasCreatedAgain(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newShop(t)
		s.version = 1000
		s.keep(RemovedDelete, "cat")
		s.photos.ID++
		s.version = 0
		s.keep(CreatedPut, "cat")
		s.start()
		s.wantAfter(time.Second, 2)
		s.wantOrder("cat", RemovedDelete, CreatedPut)
	})
}

func TestAListingThatMissesAnEventKeepsTheOrder(t *testing.T) {
	for misses := 1; misses <= 2; misses++ { // which listing of a round misses the PUT
		synctest.Test(t, func(t *testing.T) {
			s := newShop(t)
			s.keep(CreatedPut, "cat")
			s.keep(RemovedDelete, "cat")
			w := &worker{config: &s.config, name: "orders", counts: new(Counts), holds: holds{}}
			w.publisher = s.config.Webhooks()[0].publisher(&s.config)
			listings := 0
			s.config.List = func(ctx context.Context, r *ais.ListRequest) (*ais.ListPage, error) {
				page, err := s.list(ctx, r)
				listings++
				if listings == misses {
					page.Entries = page.Entries[1:]
				}
				if listings < misses { // neither was stored yet
					page.Entries = []ais.ListEntry{{Name: "orders/other"}}
				}
				return page, err
			}
			w.round(t.Context())
			s.wantOrder("cat")
			w.round(t.Context())
			s.wantOrder("cat", CreatedPut, RemovedDelete)
		})
	}
}

func TestAnEventThatStaysStoredIsNotRepeatedAfterALaterOne(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newShop(t)
		s.keep(CreatedPut, "cat")
		s.keep(RemovedDelete, "cat")
		s.config.Delete = func(_ context.Context, l []*ais.DeleteRequest) []ais.DeleteOutcome {
			s.sender.config.Delete = s.delete
			return slices.Repeat([]ais.DeleteOutcome{{Err: ais.Errorf(ais.Unavailable, "no home")}}, len(l))
		}
		s.start()
		s.wantAfter(time.Minute, 3)
		s.wantOrder("cat", CreatedPut, CreatedPut, RemovedDelete)
	})
}

func TestAFailedEventDelaysOnlyItsKey(t *testing.T) {
	for _, status := range []int{http.StatusBadRequest, http.StatusInternalServerError} {
		synctest.Test(t, func(t *testing.T) {
			s := newShop(t)
			repaired := time.Now().Add(20 * time.Minute)
			s.answer = func(key string) int {
				if key == "poison" && time.Now().Before(repaired) {
					return status
				}
				return http.StatusOK
			}
			s.keep(CreatedPut, "poison")
			s.keep(RemovedDelete, "poison")
			s.start()
			s.wantAfter(10*time.Minute, 0)
			counts := s.sender.countsOf("orders")
			if got := counts.Failed.Load(); got > 16 || counts.Failure() == nil {
				t.Errorf("got %d attempts in ten minutes and failure %v, want growing pauses and a failure", got, counts.Failure())
			}
			for i := range 5 {
				s.keep(CreatedPut, "cat")
				s.wantAfter(lookEvery, i+1)
			}
			s.wantAfter(11*time.Minute, 7)
			s.wantOrder("poison", CreatedPut, RemovedDelete)
			if f := counts.Failure(); f != nil {
				t.Errorf("after the delivery: got %v", f)
			}
		})
	}
}

func TestABusyKeyMakesWay(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newShop(t)
		s.answer = takes(100 * time.Millisecond)
		for range freshMax + 1 {
			s.keep(CreatedPut, "busy")
		}
		s.start()
		<-time.After(time.Second / 2)
		s.keep(CreatedPut, "cat")
		<-time.After(2 * time.Second)
		s.wantOrder("cat", CreatedPut)
	})
}

func TestConcurrencyFollowsTheWebhook(t *testing.T) {
	for _, test := range []struct {
		event         string
		events, keys  int
		answer, limit time.Duration
		least, most   int
	}{
		{CreatedPut, 3000, 3000, 100 * time.Millisecond, 10 * time.Second, 128, BatchMax}, // eight at a time take 37 s
		{AccessedGet, 300, 1, 100 * time.Millisecond, 4 * time.Second, 16, BatchMax},
		{CreatedPut, 300, 300, 2 * time.Second, time.Hour, requestsSlow, requestsSlow},
	} {
		synctest.Test(t, func(t *testing.T) {
			s := newShop(t)
			s.answer = takes(test.answer)
			for i := range test.events {
				s.keep(test.event, fmt.Sprint(i%test.keys))
			}
			s.start()
			s.wantAfter(test.limit, test.events)
			if s.peak < test.least || s.peak > test.most {
				t.Errorf("%+v: got %d requests at a time", test, s.peak)
			}
		})
	}
}

func TestMemoryIsBounded(t *testing.T) {
	now := time.Now()
	h := holds{}
	key := func(i int) keyHash { return keyHash{byte(i), byte(i >> 8), byte(i >> 16)} }
	for i := range heldMax + 10 {
		h.fail(key(i), now)
	}
	w := newWindow(h, now.Add(pauseMax))
	for i := 0; !w.full(); i++ {
		w.add(event{key: key(i), size: eventSizeMax})
	}
	if len(h) != heldMax || len(w.lines) != retryMax+freshMax {
		t.Errorf("got %d holds and %d lines", len(h), len(w.lines))
	}
	if batch, _ := nextBatch(w.lines, BatchMax); len(batch) != batchBytes/eventSizeMax {
		t.Errorf("got a batch of %d large events", len(batch))
	}
	h.prune()
	h.prune()
	if len(h) != 0 {
		t.Errorf("%d holds outlast their events", len(h))
	}
}
