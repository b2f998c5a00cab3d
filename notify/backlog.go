package notify

import (
	"context"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/program/flow"
)

// countPause is the pause between two counts of a backlog, for each page that the last count listed. It bounds the
// load that a long backlog causes.
const countPause = 100 * time.Millisecond

// hasEvents reports whether events may be waiting for a webhook. A failed listing counts as yes, so that a round
// logs the error.
func (s *Sender) hasEvents(ctx context.Context, h Webhook) bool {
	b, ok := s.config.Bucket()
	if !ok {
		return false
	}
	page, err := s.config.List(ctx, &ais.ListRequest{Bucket: b, Prefix: h.Name + "/", Limit: 1})
	return err != nil || len(page.Entries) > 0
}

// keepCounting keeps the count of waiting events current until ctx ends. Rounds cannot do that: they end at the first
// page that the webhook refuses, and may be a minute apart.
func (s *Sender) keepCounting(ctx context.Context, h Webhook, counts *Counts) {
	for {
		events, pages, err := s.count(ctx, h)
		if err == nil { // otherwise the last count stands
			counts.Waiting.Store(events)
		}
		if flow.Sleep(ctx, max(lookEvery, time.Duration(pages)*countPause)) != nil {
			return
		}
	}
}

func (s *Sender) count(ctx context.Context, h Webhook) (events int64, pages int, err error) {
	b, ok := s.config.Bucket()
	if !ok {
		return 0, 0, nil
	}
	r := &ais.ListRequest{Bucket: b, Prefix: h.Name + "/", Limit: ais.ListLimitMax}
	for {
		page, err := s.config.List(ctx, r)
		if err != nil {
			return 0, pages, err
		}
		events, pages = events+int64(len(page.Entries)), pages+1
		if !page.Truncated {
			return events, pages, nil
		}
		r.After = page.Next
	}
}
