package kms

import (
	"context"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/seal"
)

// Service is a key service. It is safe for concurrent use. An error of kind NotFound or Denied is its verdict on the
// named key, one of kind Exhausted asks for fewer calls, and any other means that it gave none. Errors contain no secret.
type Service interface {
	// Generate returns a new key, wrapped by the named one, which it never creates.
	Generate(ctx context.Context, name string) (wrapped string, err error)
	Unwrap(ctx context.Context, name, wrapped string) (*seal.Key, error)
	// Rewrap wraps a key by the newest version of the named one. It returns wrapped itself if that has this version.
	Rewrap(ctx context.Context, name, wrapped string) (rewrapped string, version int, err error)
	// Renew checks this node's login and keeps it valid. It returns how long the login lasts now; 0 is for ever.
	Renew(ctx context.Context) (time.Duration, error)
	// Expiry returns when the login ends unless an operator replaces it, as far as Renew has found out. It is zero unless
	// that is soon. It makes no call.
	Expiry() time.Time
}

// Noun marks an error about a key that does not exist (kind Invalid), or that the service refuses (kind Denied).
const Noun ais.Noun = "kms-key"

// callMax bounds one method of a Service, which may include a login.
const callMax = 10 * time.Second

func isVerdict(err error) bool { return ais.IsKind(err, ais.NotFound) || ais.IsKind(err, ais.Denied) }

func isThrottled(err error) bool { return ais.IsKind(err, ais.Exhausted) }

// forClient turns the failure to get a key into the error of a request. It leaves out the service's address and words,
// and is never of kind NotFound, which callers would take for a missing object.
func forClient(name string, cause error) error {
	switch ais.KindOf(cause) {
	case ais.NotFound:
		return ais.NounErrorf(ais.Invalid, Noun, "KMS key %.140q does not exist", name)
	case ais.Denied:
		return ais.NounErrorf(ais.Denied, Noun, "the key service refuses KMS key %q; 'ais show cluster' says why", name)
	}
	return ais.NounErrorf(ais.Unavailable, ais.NounBackend, "KMS key %q is unavailable; 'ais show cluster' says why", name)
}
