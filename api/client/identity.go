package client

import (
	"context"
	"net/http"
	"net/url"
	"time"

	"github.com/ais/ais"
)

// Identity manages the identity providers of a cluster.
type Identity struct{ Client *Client }

// Providers returns all identity providers by name.
func (i Identity) Providers(ctx context.Context) ([]IdentityProvider, error) {
	var out IdentityProviderList
	err := i.Client.json(ctx, http.MethodGet, "/v1/identity", nil, nil, &out)
	return out.Providers, err
}

// Create defines an identity provider. The cluster first contacts it.
func (i Identity) Create(ctx context.Context, create IdentityProviderCreate) (*IdentityProvider, error) {
	p := new(IdentityProvider)
	return p, i.Client.json(ctx, http.MethodPost, "/v1/identity", nil, create, p)
}

// Delete removes an identity provider, and ends the temporary credentials of its users.
func (i Identity) Delete(ctx context.Context, name string) error {
	return i.Client.json(ctx, http.MethodDelete, "/v1/identity/"+url.PathEscape(name), nil, nil, nil)
}

// Revoke ends the temporary credentials of one user of a provider; user "" means all of them.
func (i Identity) Revoke(ctx context.Context, provider, user string) error {
	query := url.Values{}
	if user != "" {
		query.Set("user", user)
	}
	return i.Client.json(ctx, http.MethodDelete, "/v1/identity/"+url.PathEscape(provider)+"/logins", query, nil, nil)
}

// SignIn obtains temporary credentials through an identity provider. It needs no access key.
type SignIn struct{ client *Client }

// NewSignIn ignores the keys in o.
func NewSignIn(o Options) (*SignIn, error) {
	o.AccessKey, o.Secret, o.SessionToken, o.BearerToken = "unused", "unused", "", ""
	c, err := New(o)
	if err != nil {
		return nil, err
	}
	c.signer = nil
	return &SignIn{c}, nil
}

// Close closes the connections that are idle.
func (s *SignIn) Close() { s.client.Close() }

// Choices returns the providers at which people can sign in.
func (s *SignIn) Choices(ctx context.Context) ([]LoginChoice, error) {
	var out LoginChoices
	err := s.client.json(ctx, http.MethodGet, "/v1/login", nil, nil, &out)
	return out.Providers, err
}

// Password signs a user of an LDAP directory in.
func (s *SignIn) Password(ctx context.Context, provider, username, password string) (*Login, error) {
	return s.complete(ctx, LoginProof{Provider: provider, Username: username, Password: password})
}

// Device runs the device flow of an OpenID Connect provider. It calls show once, with the page and the code for the
// person, and waits for their approval.
func (s *SignIn) Device(ctx context.Context, provider string, show func(*LoginStart)) (*Login, error) {
	start := new(LoginStart)
	if err := s.client.json(ctx, http.MethodPost, "/v1/login/begin", nil, LoginBegin{Provider: provider}, start); err != nil {
		return nil, err
	}
	show(start)
	end := s.client.now().Add(time.Duration(start.ExpiresSeconds) * time.Second)
	for pause := time.Duration(max(start.IntervalSeconds, 1)) * time.Second; s.client.now().Before(end); {
		if err := sleep(ctx, pause); err != nil {
			return nil, err
		}
		switch login, err := s.complete(ctx, LoginProof{Provider: provider, DeviceCode: start.DeviceCode}); {
		case err != nil || login.State == LoginDone:
			return login, err
		case login.State == LoginSlowDown:
			pause += 5 * time.Second // RFC 8628, section 3.5
		}
	}
	return nil, ais.Errorf(ais.Denied, "the code %s expired before the sign-in was approved", start.UserCode)
}

func (s *SignIn) complete(ctx context.Context, proof LoginProof) (*Login, error) {
	login := new(Login)
	return login, s.client.json(ctx, http.MethodPost, "/v1/login", nil, proof, login)
}
