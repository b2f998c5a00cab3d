package vault

import (
	"context"
	"slices"
	"strings"
	"sync"
	"time"
)

const (
	warnAhead    = 7 * 24 * time.Hour
	examineEvery = time.Hour // an operator can change the maximum lifetime

	// probeSeconds is a renewal that Vault refuses in full if the token ends before the next examination's warning is due.
	probeSeconds = int64((warnAhead + 2*examineEvery) / time.Second)
)

// expiry finds out when the token of a file ends. No login replaces it, so an operator must know in advance.
type expiry struct {
	mu       sync.Mutex
	token    string
	examined time.Time
	end      time.Time     // zero if none is known
	notice   time.Duration // how long before the end a warning is due
}

// near returns the end if a warning is due, and otherwise zero.
func (e *expiry) near() time.Time {
	e.mu.Lock()
	defer e.mu.Unlock()
	if time.Until(e.end) > e.notice {
		return time.Time{}
	}
	return e.end
}

// examine looks for the end of a token that is new, or was examined long ago. Only a renewal reveals the maximum
// lifetime, so it asks for a long one. It then reports true, and the caller must restore the token's usual lifetime.
func (e *expiry) examine(ctx context.Context, s server, token string, about *reply) (probed bool) {
	if !e.begin(token) || about.Data.TTL == 0 {
		return false
	}
	d := &about.Data
	switch {
	case !d.Renewable:
		e.set(seconds(d.TTL), about)
		return false
	case d.Period > 0 && d.MaxTTL > 0:
		e.set(time.Until(time.Unix(d.Created+d.MaxTTL, 0)), about)
		return false
	case d.Period > 0 || !strings.HasPrefix(d.Path, "auth/token/create") || d.TTL >= probeSeconds:
		return false
	}
	renewed, err := s.renew(ctx, token, probeSeconds)
	if err != nil {
		return false // ordinary renewals still find the end, but later
	}
	// A token whose role is periodic also gets less than it has asked for, but without this warning.
	if slices.ContainsFunc(renewed.Warnings, func(w string) bool { return strings.Contains(w, "TTL value is capped") }) {
		e.set(seconds(renewed.Auth.TTL), about)
	}
	return true
}

// begin reports whether an examination is due, and then forgets the last one.
func (e *expiry) begin(token string) bool {
	e.mu.Lock()
	defer e.mu.Unlock()
	if token == e.token && time.Since(e.examined) < examineEvery {
		return false
	}
	e.token = token
	e.examined = time.Now()
	e.end = time.Time{}
	return true
}

// set notes the end of the token. Vault Agent replaces the token of a login before the last tenth of its lifetime, so
// only that part of such a token's life deserves a warning.
func (e *expiry) set(left time.Duration, about *reply) {
	e.mu.Lock()
	defer e.mu.Unlock()
	e.end = time.Now().Add(left)
	e.notice = warnAhead
	if strings.Contains(about.Data.Path, "/login") {
		e.notice = min(warnAhead, seconds(about.Data.CreationTTL)/10)
	}
}
