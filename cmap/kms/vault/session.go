package vault

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/ais/ais/internal/textfile"
)

const (
	lookupPath = "auth/token/lookup-self"
	podToken   = "/var/run/secrets/kubernetes.io/serviceaccount/token"
)

const (
	// Vault locks an AppRole for all nodes after five wrong secret IDs, and forgets those after 15 minutes without one.
	firstLoginPause = 30 * time.Second
	laterLoginPause = 16 * time.Minute
)

// session provides a node's token.
type session struct {
	server server
	log    *slog.Logger
	expiry expiry

	turn    chan struct{} // a lock that a context can give up on; it guards the fields below, and is held during a login
	issued  string        // the token of the last login
	refused refusedLogin
}

// refusedLogin is a credential that is not tried again for a while, because that would do harm.
type refusedLogin struct {
	proof fields
	until time.Time
	err   error
}

// Renew implements kms.Service. The token of a login that reaches its maximum lifetime is replaced by the first call that it fails.
func (s *session) Renew(ctx context.Context) (time.Duration, error) {
	token, about, err := s.verified(ctx)
	if err != nil {
		return 0, err
	}
	fromFile := s.server.TokenFile != ""
	left := about.Data.TTL
	probed := fromFile && s.expiry.examine(ctx, s.server, token, about)
	if about.Data.Renewable && (probed || left <= about.Data.CreationTTL*2/3) {
		renewed, err := s.server.renew(ctx, token, about.Data.CreationTTL)
		if err == nil {
			left = renewed.Auth.TTL
		} else {
			s.log.Warn("cannot renew the Vault token", "seconds_left", left, "error", err) // it still works
		}
		exhausted := err == nil && left < about.Data.CreationTTL && left <= about.Data.TTL+1
		if fromFile && (exhausted || forbidden(err)) {
			s.expiry.set(seconds(left), about)
		}
	}
	return seconds(left), nil
}

// Expiry implements kms.Service.
func (s *session) Expiry() time.Time { return s.expiry.near() }

func seconds(n int64) time.Duration { return time.Duration(n) * time.Second }

func (s server) renew(ctx context.Context, token string, seconds int64) (*reply, error) {
	return s.call(ctx, token, "auth/token/renew-self", fields{"increment": fmt.Sprint(seconds)})
}

// verified returns a token that Vault has just accepted, and its description.
func (s *session) verified(ctx context.Context) (string, *reply, error) {
	token, err := s.token(ctx, "")
	if err != nil {
		return "", nil, err
	}
	about, err := s.server.call(ctx, token, lookupPath, nil)
	if forbidden(err) {
		token, err = s.token(ctx, token)
		if err != nil {
			return "", nil, err
		}
		about, err = s.server.call(ctx, token, lookupPath, nil)
	}
	return token, about, err
}

// token logs in if there is no token other than the rejected one.
func (s *session) token(ctx context.Context, rejected string) (token string, err error) {
	if s.server.TokenFile != "" {
		return readCredential("vault-token-file", s.server.TokenFile)
	}
	select {
	case s.turn <- struct{}{}:
		defer func() { <-s.turn }()
	case <-ctx.Done():
		return "", fmt.Errorf("wait for the login to Vault: %w", ctx.Err())
	}
	if s.issued == "" || s.issued == rejected {
		s.issued, err = s.login(ctx)
	}
	return s.issued, err
}

func (s *session) login(ctx context.Context) (string, error) {
	method, proof, err := s.proof()
	if err != nil {
		return "", err
	}
	repeated := maps.Equal(proof, s.refused.proof)
	if repeated && time.Now().Before(s.refused.until) {
		return "", s.refused.err
	}
	mount := cmp.Or(strings.Trim(s.server.AuthMount, "/"), method)
	out, err := s.server.call(ctx, "", "auth/"+mount+"/login", proof)
	switch {
	case method == "approle" && hasStatus(err, http.StatusBadRequest) && repeated:
		return "", s.refuse(proof, laterLoginPause, err)
	case method == "approle" && hasStatus(err, http.StatusBadRequest):
		return "", s.refuse(proof, firstLoginPause, err)
	case err != nil:
		return "", err
	case out.Auth.Token == "":
		return "", errors.New("the login to Vault has returned no token")
	case s.isUseless(ctx, out): // each login leaves a token in Vault
		return "", s.refuse(proof, 2*firstLoginPause, errors.New("the role's tokens may not call "+lookupPath+": give them Vault's policy named default"))
	}
	s.refused = refusedLogin{}
	return out.Auth.Token, nil
}

// isUseless reports whether the token of a login can never be verified.
func (s *session) isUseless(ctx context.Context, login *reply) bool {
	if len(login.Auth.Policies) == 0 || slices.Contains(login.Auth.Policies, "default") {
		return false
	}
	_, err := s.server.call(ctx, login.Auth.Token, lookupPath, nil)
	return forbidden(err)
}

func (s *session) refuse(proof fields, pause time.Duration, cause error) error {
	err := fmt.Errorf("%w. The node tries this credential again within %v, and a replaced one at once", cause, pause)
	s.refused = refusedLogin{proof: proof, until: time.Now().Add(pause), err: err}
	return err
}

func (s *session) proof() (method string, _ fields, _ error) {
	c := &s.server.Config
	if c.RoleID != "" {
		secret, err := readCredential("vault-secret-id-file", c.SecretIDFile)
		return "approle", fields{"role_id": c.RoleID, "secret_id": secret}, err
	}
	jwt, err := readCredential("vault-kubernetes-token-file", cmp.Or(c.KubernetesTokenFile, podToken))
	return "kubernetes", fields{"role": c.KubernetesRole, "jwt": jwt}, err
}

func readCredential(setting, path string) (string, error) {
	secret, err := textfile.ReadSecret(path)
	if err != nil {
		return "", fmt.Errorf("%s: %w", setting, err)
	}
	return secret, nil
}
