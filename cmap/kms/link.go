package kms

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"sync/atomic"
	"time"

	"github.com/ais/ais/internal/flow"
)

const (
	checkEvery = 30 * time.Second // 1,000 nodes make 33 calls a second
	checkPause = time.Second      // the least time between two checks
	warnEvery  = 24 * time.Hour   // while the login is about to expire
)

var errNoService = errors.New("the node setting vault-address is missing")

// link keeps this node logged in, and knows whether the service is away.
type link struct {
	service Service // nil on a node without settings for one
	log     *slog.Logger
	doubt   chan struct{} // asks for a check
	outage  atomic.Pointer[error]
	warned  time.Time // of an expiry, last; only run uses it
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
	if isThrottled(err) { // the service is there, and other calls may pass
		return retryAfter
	}
	if err != nil {
		if l.outage.Swap(&err) == nil && ctx.Err() == nil {
			l.log.Warn("the key service is unavailable", "error", err)
		}
		return retryAfter
	}
	if l.outage.Swap(nil) != nil {
		l.log.Info("the key service is available again")
	}
	if note := l.expiryNote(); note != "" && time.Since(l.warned) >= warnEvery {
		l.log.Warn(note)
		l.warned = time.Now()
	}
	if lasts == 0 {
		return checkEvery
	}
	return min(checkEvery, lasts/3)
}

// expiry returns the near end of the login, or zero.
func (l *link) expiry() time.Time {
	if l.service == nil {
		return time.Time{}
	}
	return l.service.Expiry()
}

func (l *link) expiryNote() string {
	end := l.expiry()
	if end.IsZero() {
		return ""
	}
	return fmt.Sprintf("the Vault token expires at %s and cannot be extended. SSE-KMS objects then become unavailable. "+
		"Put a periodic token into vault-token-file: vault token create -orphan -period=72h -policy=POLICY", end.UTC().Format("2006-01-02 15:04 UTC"))
}
