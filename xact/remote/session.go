package remote

import (
	"context"
	"net/http"
	"sync"
	"sync/atomic"
	"time"

	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/internal/auth"
)

const (
	// expiryMargin is how long before their end keys are no longer used: a request must reach the remote in time.
	expiryMargin = time.Minute
	// exchangePause is how long the failure of an exchange is the answer to all requests that need one.
	exchangePause = 5 * time.Second
)

// session is one set of keys that sign requests.
type session struct {
	keys                 Keys
	began, renew, expire time.Time // zero for keys that an administrator has given
	signers              sync.Map  // by region
}

func (s *session) signer(region string) *auth.Signer {
	signer, found := s.signers.Load(region)
	if !found {
		signer, _ = s.signers.LoadOrStore(region, auth.NewSigner(auth.Credential{AccessKey: s.keys.Access, Secret: s.keys.Secret}, region))
	}
	return signer.(*auth.Signer)
}

func (s *session) addToken(h http.Header) {
	if s.keys.Token != "" {
		h.Set("X-Amz-Security-Token", s.keys.Token)
	}
}

// sessions supplies the keys for each request. Those of a web identity are renewed by the first request after half their
// life. Other requests meanwhile use the old ones, and so do all while the renewal fails.
type sessions struct {
	fixed     Keys
	anonymous bool
	identity  *webIdentity // nil without one
	now       func() time.Time

	newest atomic.Pointer[session]

	turn     chan struct{} // is held during an exchange, and guards the next two fields
	failure  error
	failedAt time.Time
}

func newSessions(c *Client, r *control.Remote, keys Keys) *sessions {
	s := &sessions{fixed: keys, anonymous: r.Anonymous, now: time.Now, turn: make(chan struct{}, 1)}
	switch {
	case r.WebIdentityFile != "":
		s.identity = newWebIdentity(c, r)
	case !r.Anonymous:
		s.newest.Store(&session{keys: keys})
	}
	return s
}

// current returns nil for an anonymous remote.
func (s *sessions) current(ctx context.Context) (*session, error) {
	have := s.newest.Load()
	if s.identity == nil || have != nil && s.now().Before(have.renew) {
		return have, nil
	}
	if have != nil && s.now().Before(have.expire) {
		return s.renewEarly(ctx, have), nil
	}
	select {
	case s.turn <- struct{}{}:
		defer func() { <-s.turn }()
		return s.renew(ctx, have)
	case <-ctx.Done():
		return nil, s.identity.client.canceled(ctx)
	}
}

func (s *sessions) renewEarly(ctx context.Context, have *session) *session {
	select {
	case s.turn <- struct{}{}:
		defer func() { <-s.turn }()
	default:
		return have
	}
	renewed, err := s.renew(ctx, have)
	if err != nil {
		return have
	}
	return renewed
}

// renew replaces a session, unless another request has. The caller holds the turn.
func (s *sessions) renew(ctx context.Context, old *session) (*session, error) {
	newest := s.newest.Load()
	began := s.now()
	switch {
	case newest != nil && newest != old:
		return newest, nil
	case s.failure != nil && began.Sub(s.failedAt) < exchangePause:
		return nil, s.failure
	}
	keys, life, err := s.identity.exchange(ctx)
	if err != nil {
		if ctx.Err() == nil {
			s.failure = err
			s.failedAt = s.now()
		}
		return nil, err
	}
	renewed := &session{keys: keys, began: began, renew: began.Add(life / 2), expire: began.Add(life - min(expiryMargin, life/4))}
	s.newest.Store(renewed)
	return renewed, nil
}

// settled reports whether a session is old enough to be replaced after a refusal. A remote that refuses all keys
// thus causes one exchange in each exchangePause, and gets the verdict Misconfigured.
func (s *sessions) settled(refused *session) bool {
	return refused != nil && s.now().Sub(refused.began) >= exchangePause
}

// discard forgets a session that the remote has ended, and reports whether there can be another.
func (s *sessions) discard(expired *session) bool {
	if s.identity == nil {
		return false
	}
	s.newest.CompareAndSwap(expired, nil)
	return true
}
