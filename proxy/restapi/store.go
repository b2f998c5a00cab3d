package restapi

import (
	"context"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/internal/auth"
	"github.com/ais/ais/proxy/gate"
)

// State is the control state.
type State interface {
	View() *control.View
	Propose(ctx context.Context, c control.Command) (ais.ControlIndex, control.Result, error)
	// CatchUp returns when View has all that other nodes have changed so far.
	CatchUp() error
}

// Verifier says who asks; *auth.Verifier is one.
type Verifier interface {
	Authenticate(*auth.Request) (auth.Identity, auth.Payload, error)
}

// Credentials finds the secret of an access key, to make a token of it; the auth.Keys of the verifier.
type Credentials interface {
	Secret(accessKey string) (auth.Credential, bool)
}

// tokenLife is that of a token whose asker named none; tokenLifeMax the longest.
const (
	tokenLife    = time.Hour
	tokenLifeMax = 365 * 24 * time.Hour // a training job cannot renew its token
)

// Encryption opens encrypted objects. *encryption.Service is one.
type Encryption interface {
	gate.Envelopes
	// Decrypt gives the bytes of an encrypted object in the clear. It fails without closing r.
	Decrypt(r ais.ObjectReader) (ais.ObjectReader, error)
}
