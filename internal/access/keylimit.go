package access

import (
	"time"

	"github.com/ais/ais/internal/policy"
)

// KeyLimit makes an access key weaker than its user. The zero value limits nothing.
type KeyLimit struct {
	Policy *policy.Policy // the most that the key allows; nil: all that the user may do
	Expiry time.Time      // zero: never
}

// Expired reports whether the key has stopped working.
func (l KeyLimit) Expired(now time.Time) bool { return !l.Expiry.IsZero() && !now.Before(l.Expiry) }

// Using returns the user as one of its access keys represents it. Tokens, tickets and temporary credentials take their
// user from their key, and so inherit its limit.
func (u *User) Using(accessKey string) *User {
	if u.KeyLimits[accessKey] == u.Limit {
		return u
	}
	limited := *u
	limited.Limit = u.KeyLimits[accessKey]
	return &limited
}
