package notify

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net/http"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/program/flow"
)

const (
	pageSize     = 100 // events that are under way to a webhook before those that it took are deleted
	atOnce       = 8   // requests to one webhook at a time
	refusedPages = 10  // pages of refused events after which a round ends
	lookEvery    = time.Second
	pauseMax     = time.Minute
	answerMax    = 64 << 10  // bytes of an answer that are read
	eventSizeMax = 256 << 10 // bytes: a key and the metadata of an object, which JSON may expand sixfold
)

// SenderConfig is what a Sender is made of.
type SenderConfig struct {
	Webhooks func() []Webhook
	Bucket   func() (*ais.Bucket, bool) // the outbox, if there is one
	List     func(context.Context, *ais.ListRequest) (*ais.ListPage, error)
	Open     func(context.Context, *ais.Bucket, string, *ais.VersionID) (ais.ObjectReader, error)
	Delete   func(context.Context, []*ais.DeleteRequest) []ais.DeleteOutcome
	Client   *http.Client
	Log      *slog.Logger
}

// Sender posts what waits in the outbox. One at a time is enough, and two do no harm.
type Sender struct {
	config SenderConfig
	mu     struct {
		sync.Mutex
		counts map[string]*Counts // by webhook
	}
}

// Counts is what a Sender has done for a webhook.
type Counts struct {
	Sent, Failed atomic.Int64
	Waiting      atomic.Int64 // events in the outbox; 0 while this Sender does not serve the webhook
}

// NewSender makes a Sender.
func NewSender(c SenderConfig) *Sender {
	s := &Sender{config: c}
	s.mu.counts = map[string]*Counts{}
	return s
}

// Each calls do for every webhook that the Sender has had to do with.
func (s *Sender) Each(do func(webhook string, c *Counts)) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for name, c := range s.mu.counts {
		do(name, c)
	}
}

func (s *Sender) countsOf(name string) *Counts {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.mu.counts[name] == nil {
		s.mu.counts[name] = new(Counts)
	}
	return s.mu.counts[name]
}

// Run posts events until ctx ends. Each webhook has its own worker, so one that does not answer delays no other. When
// a webhook is removed or gets another URL or token, its worker is stopped, with its requests and its backoff.
func (s *Sender) Run(ctx context.Context) {
	workers := map[Webhook]func(){} // how to stop each
	for {
		hooks := s.config.Webhooks()
		for h, stop := range workers {
			if !slices.Contains(hooks, h) {
				stop()
				delete(workers, h)
			}
		}
		for _, h := range hooks {
			if workers[h] == nil {
				workers[h] = background(ctx, func(ctx context.Context) { s.serve(ctx, h) })
			}
		}
		if flow.Sleep(ctx, lookEvery) != nil {
			break
		}
	}
	for _, stop := range workers {
		stop()
	}
}

// background starts run. The returned function cancels it and waits for its end.
func background(ctx context.Context, run func(context.Context)) (stop func()) {
	ctx, cancel := context.WithCancel(ctx)
	var running sync.WaitGroup
	running.Go(func() { run(ctx) })
	return func() {
		cancel()
		running.Wait()
	}
}

// serve polls the outbox for one webhook until ctx ends.
func (s *Sender) serve(ctx context.Context, h Webhook) {
	counts := s.countsOf(h.Name)
	for {
		if s.hasEvents(ctx, h) {
			stop := background(ctx, func(ctx context.Context) { s.keepCounting(ctx, h, counts) })
			s.drain(ctx, h)
			stop()
			counts.Waiting.Store(0)
		}
		if flow.Sleep(ctx, lookEvery) != nil {
			return
		}
	}
}

// drain repeats rounds, with growing pauses, until one leaves no event or ctx ends.
func (s *Sender) drain(ctx context.Context, h Webhook) {
	after := ""
	for pause := lookEvery; ; pause = min(2*pause, pauseMax) {
		resumed := after != ""
		left, err := s.round(ctx, h, &after)
		if resumed && left == 0 && err == nil { // the webhook works, so the earlier events need not wait
			left, err = s.round(ctx, h, &after)
		}
		if ctx.Err() != nil {
			return
		}
		if left == 0 && err == nil {
			if pause > lookEvery {
				s.config.Log.Info("all pending events were delivered to a webhook", "webhook", h.Name)
			}
			return
		}
		if pause == lookEvery {
			s.config.Log.Warn("cannot deliver events to a webhook yet", "webhook", h.Name, "left", left, "err", err)
		}
		if flow.Sleep(ctx, pause) != nil {
			return
		}
	}
}

// round tries each event behind *after once, and says how many are left. It ends early at a page of which the webhook
// takes nothing or, if the webhook refuses those events, at refusedPages such pages. It sets *after to where the next
// round starts, so that no events can block later ones.
func (s *Sender) round(ctx context.Context, h Webhook, after *string) (left int, err error) {
	b, ok := s.config.Bucket()
	if !ok {
		return 0, nil
	}
	counts := s.countsOf(h.Name)
	r := &ais.ListRequest{Bucket: b, Prefix: h.Name + "/", Limit: pageSize}
	for refused := 0; ; {
		r.After = *after
		page, e := s.config.List(ctx, r)
		if e != nil {
			return left, e
		}
		taken, e := s.postAll(ctx, h, b, page.Entries)
		counts.Sent.Add(int64(len(taken)))
		if ctx.Err() != nil { // the other requests were canceled, and have not failed
			return left, ctx.Err()
		}
		counts.Failed.Add(int64(len(page.Entries) - len(taken)))
		left += len(page.Entries) - len(taken)
		if e != nil {
			err = e
		}
		for _, o := range s.config.Delete(ctx, taken) {
			if o.Err != nil {
				left, err = left+1, o.Err // it will be told again
			}
		}
		if !page.Truncated {
			*after = ""
			return left, err
		}
		if *after = page.Next; len(taken) == 0 {
			if refused++; refused == refusedPages || !errors.Is(e, errRefused) {
				return left, err
			}
		}
	}
}

// postAll posts events, a few at a time, and gives the deletes of those that were taken, with one of the errors of the others:
// a refusal only if all are refusals.
func (s *Sender) postAll(ctx context.Context, h Webhook, b *ais.Bucket, events []ais.ListEntry) (taken []*ais.DeleteRequest, err error) {
	errs := make([]error, len(events))
	flow.All(atOnce, events, func(i int, _ ais.ListEntry) {
		errs[i] = s.post(ctx, h, b, events[i].Name)
	})
	for i := range events {
		if errs[i] != nil {
			if err == nil || errors.Is(err, errRefused) {
				err = fmt.Errorf("event %s: %w", events[i].Name, errs[i])
			}
			continue
		}
		taken = append(taken, &ais.DeleteRequest{Bucket: b, Name: events[i].Name})
	}
	return taken, err
}

// errRefused marks an answer that is about the request, and not about the state of the webhook.
var errRefused = errors.New("refused")

// post sends one event; nil if it was taken, or is gone.
func (s *Sender) post(ctx context.Context, h Webhook, b *ais.Bucket, name string) error {
	r, err := s.config.Open(ctx, b, name, nil)
	if ais.IsKind(err, ais.NotFound) {
		return nil
	}
	if err != nil {
		return err
	}
	defer r.Close()
	var body bytes.Buffer
	if size := r.Object().Size; size > eventSizeMax {
		return ais.Errorf(ais.Invalid, "event %q is too large: %d bytes", name, size)
	}
	if err := r.WriteRange(ctx, &body, 0, r.Object().Size); err != nil {
		return err
	}
	req, err := http.NewRequestWithContext(ctx, http.MethodPost, h.URL, &body)
	if err != nil {
		return withoutURL(err)
	}
	req.Header.Set("Content-Type", "application/json")
	req.Header.Set("User-Agent", "ais")
	if h.Token != "" {
		req.Header.Set("Authorization", "Bearer "+h.Token)
	}
	resp, err := s.config.Client.Do(req)
	if err != nil {
		return withoutURL(err)
	}
	defer resp.Body.Close()
	_, _ = io.CopyN(io.Discard, resp.Body, answerMax) // so that the connection serves again; nobody reads it
	if c := resp.StatusCode; c/100 == 4 && c != http.StatusRequestTimeout && c != http.StatusTooManyRequests {
		return fmt.Errorf("%w with %s", errRefused, resp.Status)
	}
	if resp.StatusCode/100 != 2 {
		return ais.Errorf(ais.Unavailable, "the webhook returned %s", resp.Status)
	}
	return nil
}
