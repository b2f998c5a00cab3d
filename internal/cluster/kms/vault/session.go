package vault

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"strings"
	"time"

	"github.com/ais/ais/internal/program/typed"
)

const (
	lookupPath = "auth/token/lookup-self"
	podToken   = "/var/run/secrets/kubernetes.io/serviceaccount/token"
)

// session provides a node's token.
type session struct {
	server server
	log    *slog.Logger
	turn   chan struct{} // a lock that a context can give up on; it guards issued, and is held during a login
	issued string        // the token of the last login
}

// Renew implements kms.Service. A token that reaches its maximum lifetime is replaced by the first call that it fails.
func (s *session) Renew(ctx context.Context) (time.Duration, error) {
	token, about, err := s.verified(ctx)
	if err != nil {
		return 0, err
	}
	left := about.Data.TTL
	if about.Data.Renewable && left <= about.Data.CreationTTL*2/3 {
		renewed, err := s.server.call(ctx, token, "auth/token/renew-self", fields{"increment": fmt.Sprint(about.Data.CreationTTL)})
		if err == nil {
			left = renewed.Auth.TTL
		} else {
			s.log.Warn("cannot renew the Vault token", "seconds_left", left, "error", err) // it still works
		}
	}
	return time.Duration(left) * time.Second, nil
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
	mount := cmp.Or(strings.Trim(s.server.AuthMount, "/"), method)
	out, err := s.server.call(ctx, "", "auth/"+mount+"/login", proof)
	if err != nil {
		return "", err
	}
	if out.Auth.Token == "" {
		return "", errors.New("the login to Vault has returned no token")
	}
	return out.Auth.Token, nil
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
	secret, err := typed.ReadSecret(path)
	if err != nil {
		return "", fmt.Errorf("%s: %w", setting, err)
	}
	return secret, nil
}
