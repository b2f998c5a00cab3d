package vault

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net/http"
	"net/url"
	"strings"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/seal"
	"github.com/ais/ais/internal/sockets"
)

// Transit is one transit engine. It is safe for concurrent use.
type Transit struct {
	session
	mount string
}

// New returns a client for a valid configuration. It makes no call.
func New(c Config, network sockets.Network, log *slog.Logger) *Transit {
	return &Transit{mount: cmp.Or(strings.Trim(c.TransitMount, "/"), "transit"),
		session: session{server: server{c, network}, log: log, turn: make(chan struct{}, 1)}}
}

// Generate implements kms.Service. It must not use "encrypt", which creates a mistyped key if the token allows that.
func (t *Transit) Generate(ctx context.Context, name string) (string, error) {
	out, err := t.use(ctx, "datakey/wrapped", name, fields{"bits": "256"})
	if err != nil {
		return "", err
	}
	_, err = versionOf(out.Data.Ciphertext)
	return out.Data.Ciphertext, err
}

// Unwrap implements kms.Service.
func (t *Transit) Unwrap(ctx context.Context, name, wrapped string) (*seal.Key, error) {
	out, err := t.use(ctx, "decrypt", name, fields{"ciphertext": wrapped})
	if err != nil {
		return nil, err
	}
	return seal.New(out.Data.Plaintext)
}

// Rewrap implements kms.Service.
func (t *Transit) Rewrap(ctx context.Context, name, wrapped string) (string, int, error) {
	old, err := versionOf(wrapped)
	if err != nil {
		return "", 0, err
	}
	out, err := t.use(ctx, "rewrap", name, fields{"ciphertext": wrapped})
	if err != nil {
		return "", 0, err
	}
	newest, err := versionOf(out.Data.Ciphertext)
	if err != nil || newest <= old {
		return wrapped, old, err
	}
	return out.Data.Ciphertext, newest, nil
}

// use calls an operation of a key. Vault answers 403 both to an expired token and to a forbidden key, so that status
// counts only after the token has been verified.
func (t *Transit) use(ctx context.Context, operation, name string, in fields) (*reply, error) {
	path := t.mount + "/" + operation + "/" + url.PathEscape(name)
	token, err := t.token(ctx, "")
	if err != nil {
		return nil, err
	}
	out, err := t.server.call(ctx, token, path, in)
	if !forbidden(err) {
		return out, verdict(err)
	}
	valid, _, loginErr := t.verified(ctx)
	if loginErr != nil {
		return nil, loginErr
	}
	if valid != token {
		out, err = t.server.call(ctx, valid, path, in)
	}
	return out, verdict(err)
}

// verdict gives a kind to an error that concerns the key.
func verdict(err error) error {
	r, ok := errors.AsType[*refusal](err)
	switch {
	case !ok || r.status != http.StatusBadRequest && r.status != http.StatusForbidden:
		return err
	case strings.Contains(r.text, "key not found"):
		return ais.Errorf(ais.NotFound, "%w", err)
	case strings.Contains(r.text, "authentication failed"), strings.Contains(r.text, "too new"):
		return ais.Errorf(ais.Denied, "%w. The key was recreated or rolled back, or this is another Vault. "+
			"Restore it, or run 'ais cluster new-key' to write new objects with the present one", err)
	}
	return ais.Errorf(ais.Denied, "%w", err)
}

func versionOf(ciphertext string) (version int, err error) {
	if _, err := fmt.Sscanf(ciphertext, "vault:v%d:", &version); err != nil {
		return 0, fmt.Errorf("malformed ciphertext from Vault: %w", err)
	}
	return version, nil
}
