package accounts

import (
	"context"
	"slices"
	"time"

	api "github.com/ais/ais/api/client"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/internal/access"
	"github.com/ais/ais/internal/auth"
	"github.com/ais/ais/proxy/gate"
)

// Config is what a Service is made of. All of it is required.
type Config struct {
	State   control.Proposer
	Users   access.Users
	Secrets Secrets
	// Usage returns what a user's buckets hold, or nil if the caller is not to be shown any.
	Usage func(context.Context, *gate.Caller, *control.User) *api.UserUsage
}

// Secrets seals the secrets of access keys for the control state.
type Secrets interface {
	SealSecret(ctx context.Context, accessKey, secret string) ([]byte, error)
}

// Service reads and changes accounts. It is safe for concurrent use.
type Service struct{ config Config }

// New returns a service.
func New(c Config) *Service { return &Service{config: c} }

// Call is one request of a client. It may serve several operations, one at a time.
type Call struct {
	Context  context.Context
	Caller   *gate.Caller
	Identity auth.Identity // that of Caller
	At       time.Time     // when the request came
	IfMatch  string        // the ETags of which a changed record must have one; "": any

	// Operations set these, also when they fail.
	ETag     string   // of the record that was read, or that IfMatch did not match
	Warnings []string // each once
}

func (c *Call) warn(texts ...string) {
	for _, text := range texts {
		if !slices.Contains(c.Warnings, text) {
			c.Warnings = append(c.Warnings, text)
		}
	}
}

// Kind is a kind of record, spelled as in an ARN.
type Kind string

// The kinds of records.
const (
	User   Kind = "user"
	Group  Kind = "group"
	Policy Kind = "policy"
)
