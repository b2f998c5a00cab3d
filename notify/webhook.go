package notify

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"sync/atomic"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/program/flow"
)

const (
	requestsMin = 8 // at a time, to a webhook that is new or strained

	// A receiver that queues requests answers the later the more it gets. Both times are far from a request's timeout.
	promptAnswer   = time.Second
	strainedAnswer = 3 * time.Second

	answerMax = 64 << 10 // bytes of an answer that are read
)

// poster is the Publisher of a webhook. It doubles the number of concurrent requests while the receiver keeps up with them.
type poster struct {
	hook     Webhook
	client   *http.Client
	requests int
}

func newPoster(h Webhook, client *http.Client) *poster {
	return &poster{hook: h, client: client, requests: requestsMin}
}

// Publish implements Publisher.
func (p *poster) Publish(ctx context.Context, batch []Message) []error {
	var slow, strained atomic.Bool
	errs := flow.Map(len(batch), p.requests, func(i int) error {
		began := time.Now()
		err := p.post(ctx, batch[i].Body)
		took := time.Since(began)
		if took > promptAnswer {
			slow.Store(true)
		}
		if took > strainedAnswer || err != nil && !errors.Is(err, ErrRefused) {
			strained.Store(true)
		}
		return err
	})
	switch {
	case strained.Load():
		p.requests = max(p.requests/2, requestsMin)
	case !slow.Load() && len(batch) > p.requests:
		p.requests *= 2
	}
	return errs
}

// Close implements Publisher. The connections belong to the client.
func (p *poster) Close() {}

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
