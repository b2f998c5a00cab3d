package notify

import (
	"context"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/flow"
)

// countPause is the pause between two counts of a backlog, for each page that the last count listed. It bounds the
// load that a long backlog causes.
const countPause = 100 * time.Millisecond

// hasEvents reports whether events may be waiting. A failed listing counts as yes, so that a round
// logs the error.
func (w *worker) hasEvents(ctx context.Context) bool {
	b, ok := w.config.Bucket()
	if !ok {
		return false
	}
	page, err := w.config.List(ctx, &ais.ListRequest{Bucket: b, Prefix: w.name + "/", Limit: 1})
	return err != nil || len(page.Entries) > 0
}

// keepCounting keeps the count of waiting events current until ctx ends. Rounds cannot do that: they list only
// a window, and may be a minute apart.
func (w *worker) keepCounting(ctx context.Context) {
	for {
		events, pages, err := w.count(ctx)
		if err == nil { // otherwise the last count stands
			w.counts.Waiting.Store(events)
		}
		if flow.Sleep(ctx, max(lookEvery, time.Duration(pages)*countPause)) != nil {
			return
		}
	}
}

func (w *worker) count(ctx context.Context) (events int64, pages int, err error) {
	b, ok := w.config.Bucket()
	if !ok {
		return 0, 0, nil
	}
	r := &ais.ListRequest{Bucket: b, Prefix: w.name + "/", Limit: ais.ListLimitMax}
	for {
		page, err := w.config.List(ctx, r)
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
