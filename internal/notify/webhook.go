package notify

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"slices"
	"sync"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/flow"
)

const (
	stragglerWait = 3 * time.Second  // for which a batch waits for a request; a slower one is left under way
	batchTime     = 10 * time.Second // after which a batch ends at its next result, so that the worker deletes what was delivered
	resultsMax    = 10_000           // that are kept for a later batch; one that is forgotten causes a repeat

	answerMax = 64 << 10 // bytes of an answer that are read
)

// errInterrupted marks the messages without a result in a batch that has taken batchTime. They begin the next batch.
var errInterrupted = errors.New("the batch was interrupted")

// poster is the Publisher of a webhook. Its requests outlast the call of Publish that began them.
type poster struct {
	hook     Webhook
	client   *http.Client
	timeout  time.Duration
	ended    chan struct{} // signals the end of a request
	requests sync.WaitGroup

	mu      sync.Mutex
	limit   requestLimit
	running map[string]*request // by message id
	results map[string]error    // that no Publish has returned yet

	// Messages that have timed out are repeated one at a time, so that those which always hang leave room for others.
	timedOut  map[string]bool // forgotten once a repeat is answered
	repeating string          // the id of the repeat that is running, or ""
}

type request struct {
	began  time.Time
	expiry *time.Timer
	cancel context.CancelCauseFunc
}

func newPoster(h Webhook, client *http.Client) *poster {
	return &poster{hook: h, client: client, timeout: cmp.Or(h.Timeout, defaultTimeout), ended: make(chan struct{}, 1),
		limit: requestsMin, running: map[string]*request{}, results: map[string]error{}, timedOut: map[string]bool{}}
}

// Publish implements Publisher.
func (p *poster) Publish(ctx context.Context, batch []Message) []error {
	began := time.Now()
	for waiting := batch; ctx.Err() == nil; {
		waiting = p.startSome(ctx, waiting)
		answered, lastStart := p.progress(batch)
		grace := stragglerWait - time.Since(lastStart)
		switch {
		case len(waiting) > 0 && answered > 0 && time.Since(began) >= batchTime:
			return p.takeResults(batch, errInterrupted)
		case len(waiting) > 0:
			flow.Wait(ctx, p.ended)
		case grace <= 0:
			return p.takeResults(batch, ErrPending)
		default:
			flow.Pause(ctx, grace, p.ended)
		}
	}
	return p.takeResults(batch, ctx.Err())
}

// startSome begins the requests that the limit allows, and returns the messages that wait for room.
func (p *poster) startSome(ctx context.Context, messages []Message) (waiting []Message) {
	p.mu.Lock()
	defer p.mu.Unlock()
	for i, m := range messages {
		if _, answered := p.results[m.ID]; answered || p.running[m.ID] != nil {
			continue
		}
		if p.timedOut[m.ID] && p.repeating != "" {
			continue
		}
		if len(p.running) >= int(p.limit) {
			return messages[i:]
		}
		if p.timedOut[m.ID] {
			p.repeating = m.ID
		}
		p.start(ctx, m)
	}
	return nil
}

// start needs mu.
func (p *poster) start(ctx context.Context, m Message) {
	ctx, cancel := context.WithCancelCause(ctx)
	expire := func() {
		cancel(fmt.Errorf("the webhook has not answered within %v; if it needs longer, set notify.webhook_timeouts to %s=DURATION", p.timeout, p.hook.Name))
	}
	p.running[m.ID] = &request{began: time.Now(), expiry: time.AfterFunc(p.timeout, expire), cancel: cancel}
	p.requests.Go(func() {
		defer cancel(nil)
		err := p.post(ctx, m.Body)
		abandoned := err != nil && ctx.Err() != nil
		if abandoned {
			err = context.Cause(ctx)
		}
		p.finish(m.ID, err, abandoned)
	})
}

func (p *poster) finish(id string, err error, abandoned bool) {
	p.mu.Lock()
	defer p.mu.Unlock()
	r := p.running[id]
	r.expiry.Stop()
	took := time.Since(r.began)
	p.limit = p.limit.after(took, p.timeout, err, len(p.running))
	delete(p.running, id)
	if !abandoned && took > promptAnswer {
		p.extendBehind(r)
	}
	if len(p.results) >= resultsMax { // their events were given up
		clear(p.results)
	}
	p.results[id] = err
	p.noteTimeout(id, abandoned)
	flow.Wake(p.ended)
}

// noteTimeout records whether a request that has ended was abandoned. It needs mu.
func (p *poster) noteTimeout(id string, abandoned bool) {
	wasRepeat := id == p.repeating
	if wasRepeat {
		p.repeating = ""
	}
	if wasRepeat && !abandoned || len(p.timedOut) >= resultsMax {
		clear(p.timedOut)
	}
	if abandoned {
		p.timedOut[id] = true
	}
}

// extendBehind restarts the timeouts of the requests that the receiver may have queued behind an answered one. So
// a timeout bounds the work on one event, and not the wait that ais itself has caused. Requests that begin together
// arrive in any order.
func (p *poster) extendBehind(answered *request) {
	for _, r := range p.running {
		if answered.began.Before(r.began.Add(promptAnswer)) {
			r.expiry.Reset(p.timeout)
		}
	}
}

// progress returns how many messages have a result, and when the latest running request began, or zero.
func (p *poster) progress(batch []Message) (answered int, lastStart time.Time) {
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, m := range batch {
		if _, ok := p.results[m.ID]; ok {
			answered++
		} else if r := p.running[m.ID]; r != nil && r.began.After(lastStart) {
			lastStart = r.began
		}
	}
	return answered, lastStart
}

func (p *poster) takeResults(batch []Message, otherwise error) []error {
	p.mu.Lock()
	defer p.mu.Unlock()
	errs := slices.Repeat([]error{otherwise}, len(batch))
	for i, m := range batch {
		if err, answered := p.results[m.ID]; answered {
			errs[i] = err
			delete(p.results, m.ID)
		}
	}
	return errs
}

// Close implements Publisher. The connections belong to the client.
func (p *poster) Close() {
	p.mu.Lock()
	for _, r := range p.running {
		r.cancel(nil)
	}
	p.mu.Unlock()
	p.requests.Wait()
}

func (p *poster) post(ctx context.Context, body []byte) error {
	req, err := http.NewRequestWithContext(ctx, http.MethodPost, p.hook.URL, bytes.NewReader(body))
	if err != nil {
		return withoutURL(err)
	}
	req.Header.Set("Content-Type", "application/json")
	req.Header.Set("User-Agent", "ais")
	if p.hook.Token != "" {
		req.Header.Set("Authorization", "Bearer "+p.hook.Token)
	}
	resp, err := p.client.Do(req)
	if err != nil {
		return withoutURL(err)
	}
	defer func() { _ = resp.Body.Close() }()          // it was only read
	_, _ = io.CopyN(io.Discard, resp.Body, answerMax) // so that the connection serves again; nobody reads it
	if c := resp.StatusCode; c/100 == 4 && c != http.StatusRequestTimeout && c != http.StatusTooManyRequests {
		return fmt.Errorf("%w with %s", ErrRefused, resp.Status)
	}
	if resp.StatusCode/100 != 2 {
		return ais.Errorf(ais.Unavailable, "the webhook returned %s", resp.Status)
	}
	return nil
}
