package notify

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"log/slog"
	"net/http"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/ais/ais"
)

// shelf is the outbox as a store has it.
type shelf struct {
	mu     sync.Mutex
	bucket ais.Bucket
	bodies map[string]string
	fails  int // puts that fail before one succeeds
}

func (s *shelf) put(_ context.Context, r *ais.PutRequest) (*ais.Object, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.fails--; s.fails >= 0 {
		return nil, ais.Errorf(ais.Unavailable, "the slot is being taken over")
	}
	b, err := io.ReadAll(r.Body)
	s.bodies[r.Name] = string(b)
	return &ais.Object{Name: r.Name}, err
}

func (s *shelf) list(_ context.Context, r *ais.ListRequest) (*ais.ListPage, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	p := &ais.ListPage{}
	for name := range s.bodies {
		if strings.HasPrefix(name, r.Prefix) && name > r.After {
			p.Entries = append(p.Entries, ais.ListEntry{Name: name})
		}
	}
	slices.SortFunc(p.Entries, func(a, b ais.ListEntry) int { return strings.Compare(a.Name, b.Name) })
	if len(p.Entries) > r.Limit {
		p.Entries, p.Truncated = p.Entries[:r.Limit], true
		p.Next = p.Entries[r.Limit-1].Name
	}
	return p, nil
}

func (s *shelf) delete(_ context.Context, l []*ais.DeleteRequest) []ais.DeleteOutcome {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, r := range l {
		delete(s.bodies, r.Name)
	}
	return make([]ais.DeleteOutcome, len(l))
}

func (s *shelf) open(_ context.Context, _ *ais.Bucket, name string, _ *ais.VersionID) (ais.ObjectReader, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	return page(s.bodies[name]), nil
}

// page is an object that is read.
type page string

func (p page) Object() *ais.Object           { return &ais.Object{Size: int64(len(p))} }
func (p page) Part(int) (int64, int64, bool) { return 0, 0, false }
func (p page) Inline() []byte                { return []byte(p) }
func (p page) Close() error                  { return nil }
func (p page) WriteRange(_ context.Context, w io.Writer, offset, size int64) error {
	_, err := io.WriteString(w, string(p)[offset:offset+size])
	return err
}

// receiver is a webhook. It refuses everything before it is up, and what has a poisonous name always.
type receiver struct {
	mu  sync.Mutex
	up  time.Time
	got []message
}

func (r *receiver) RoundTrip(req *http.Request) (*http.Response, error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	answer := &http.Response{StatusCode: http.StatusBadGateway, Body: http.NoBody, Request: req}
	var m message
	if err := json.NewDecoder(req.Body).Decode(&m); err != nil {
		return nil, err
	}
	if time.Now().Before(r.up) || strings.Contains(m.Key, "poison") || req.Header.Get("Authorization") != "Bearer t0" {
		return answer, nil
	}
	r.got = append(r.got, m)
	answer.StatusCode = http.StatusNoContent
	return answer, nil
}

// TestTold: every event that was kept is told once its webhook is there, and none that is refused for ever holds up others.
func TestTold(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := &shelf{bodies: map[string]string{}, fails: 3}
		r := &receiver{up: time.Now().Add(5 * time.Minute)}
		out := NewOutbox(OutboxConfig{Node: 7, Region: func() string { return "us-east-1" }, Now: time.Now, Put: s.put,
			Bucket: func(context.Context) (*ais.Bucket, error) { return &s.bucket, nil },
			Here:   func(_ *ais.Bucket, name string) bool { return name[len(name)-1]%4 == 0 }})
		c := &Configuration{Rules: []Rule{{ID: "all", Queue: "arn:ais:sqs::orders:webhook", Events: []string{"s3:ObjectCreated:*", "s3:ObjectRemoved:*"}}}}
		b := &ais.Bucket{Name: "photos", Properties: map[string]string{Property: string(c.Append(nil))}}
		const count = 250
		for i := range count {
			name := fmt.Sprintf("cat %d", i)
			if i == 0 {
				name = "poison"
			}
			if err := out.Keep(t.Context(), b, Event{Name: CreatedPut, Object: name, ETag: "x", Attributes: &ais.Attributes{ContentType: "a/b"}, Stamp: ais.MakeStamp(1, 2, 3, uint64(i))}); err != nil {
				t.Fatal(err)
			}
		}
		if err := out.Keep(t.Context(), &ais.Bucket{Name: "quiet"}, Event{Name: CreatedPut, Object: "cat"}); err != nil || len(s.bodies) != count {
			t.Fatalf("kept %d events, error %v, want %d", len(s.bodies), err, count)
		}
		sender := NewSender(SenderConfig{Webhooks: func() []Webhook { return []Webhook{{Name: "orders", URL: "http://shop.example.org/", Token: "t0"}} },
			Bucket: func() (*ais.Bucket, bool) { return &s.bucket, true }, List: s.list, Open: s.open, Delete: s.delete,
			Client: &http.Client{Transport: r}, Log: slog.New(slog.DiscardHandler)})
		ctx, stop := context.WithCancel(t.Context())
		var run sync.WaitGroup
		run.Go(func() { sender.Run(ctx) })
		<-time.After(7 * time.Minute)
		defer run.Wait()
		defer stop()
		synctest.Wait()
		if len(r.got) != count-1 || len(s.bodies) != 1 {
			t.Fatalf("told %d events, %d wait, want %d and the refused one", len(r.got), len(s.bodies), count-1)
		}
		last := r.got[slices.IndexFunc(r.got, func(m message) bool { return m.Key == "photos/cat 249" })].Records[0]
		if o := last.S3.Object; o.Key != "cat+249" || o.ContentType != "a/b" || o.Sequencer != "000100000000020000030000000000f9" || last.Name != "ObjectCreated:Put" {
			t.Errorf("the record: got %+v", last)
		}
		sender.Each(func(name string, c *Counts) {
			if name != "orders" || c.Sent.Load() != count-1 || c.Waiting.Load() != 1 {
				t.Errorf("counts of %s: %d sent, %d wait", name, c.Sent.Load(), c.Waiting.Load())
			}
		})
	})
}
