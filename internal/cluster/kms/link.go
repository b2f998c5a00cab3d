package kms

import (
	"context"
	"errors"
	"log/slog"
	"sync/atomic"
	"time"

	"github.com/ais/ais/internal/program/flow"
)

const (
	checkEvery = 30 * time.Second // 1,000 nodes make 33 calls a second
	checkPause = time.Second      // the least time between two checks
)

var errNoService = errors.New("the node setting vault-address is missing")

// link keeps this node logged in, and knows whether the service is away.
type link struct {
	service Service // nil on a node without settings for one
	log     *slog.Logger
	doubt   chan struct{} // asks for a check
	outage  atomic.Pointer[error]
}

// away returns why the service cannot be used, or nil.
func (l *link) away() error {
	if l.service == nil {
		return errNoService
	}
	if cause := l.outage.Load(); cause != nil {
		return *cause
	}
	return nil
}

func (l *link) run(ctx context.Context) {
	for {
		next := l.check(ctx)
		if flow.Sleep(ctx, checkPause) != nil {
			return
		}
		flow.Pause(ctx, next-checkPause, l.doubt)
	}
}

// check returns the time until the next check.
func (l *link) check(ctx context.Context) time.Duration {
	bounded, cancel := context.WithTimeout(ctx, callMax)
	defer cancel()
	lasts, err := l.service.Renew(bounded)
	if err != nil {
		if l.outage.Swap(&err) == nil && ctx.Err() == nil {
			l.log.Warn("the key service is unavailable", "error", err)
		}
		return retryAfter
	}
	if l.outage.Swap(nil) != nil {
		l.log.Info("the key service is available again")
	}
	if lasts == 0 {
		return checkEvery
	}
	return min(checkEvery, lasts/3)
}
