package identity

import (
	"context"
	"crypto/rand"
	"net/url"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/xact/remote"
)

// Define validates a provider, contacts it, and returns it with the secret sealed, ready for control.ProviderPut. Without
// a secret, it keeps that of the provider that it replaces, if the URL and the account are the same.
func (s *Service) Define(ctx context.Context, p control.Provider, secret string) (_ control.Provider, err error) {
	if err := control.Check(control.ProviderPut{Provider: p}); err != nil {
		return p, err
	}
	if old, missing := s.config.State.View().Provider(p.Name); missing == nil && secret == "" &&
		old.URL == p.URL && old.ClientID == p.ClientID && old.BindDN == p.BindDN {
		if secret, err = s.secret(ctx, old); err != nil {
			return p, err
		}
	}
	if err := CheckSettings(&p, secret); err != nil {
		return p, err
	}
	try := (*link).tryOIDC
	if p.Kind == control.ProviderLDAP {
		try = (*link).tryLDAP
	}
	if p.CA, err = remote.Certificates(p.CA); err != nil {
		return p, err
	}
	bounded, cancel := context.WithTimeout(ctx, callMax)
	defer cancel()
	if err := try(newLink(&p, secret, &s.config), bounded); err != nil {
		return p, invalid("identity provider %q: %w", p.Name, err) // the request is wrong, not this cluster
	}
	if secret == "" {
		return p, nil
	}
	key, err := s.config.Key(ctx)
	if err != nil {
		return p, err
	}
	p.Sealed, err = key.Seal(rand.Reader, purpose(&p), []byte(secret))
	return p, err
}

// CheckSettings makes the checks of Define that follow control.Check and need no contact with the provider.
func CheckSettings(p *control.Provider, secret string) error {
	address, err := url.Parse(p.URL)
	if err != nil || address.Hostname() == "" || address.User != nil || address.RawQuery != "" || address.Fragment != "" {
		return invalid("the URL of an identity provider needs a scheme and a host, and takes no credentials or query")
	}
	if p.Kind == control.ProviderLDAP {
		return checkLDAPSettings(p, address, secret)
	}
	return checkOIDCSettings(p, address, secret)
}

func purpose(p *control.Provider) string { return "identity provider " + p.Name + " " + p.URL }

// secret returns a provider's client secret or bind password, or "" if it has none.
func (s *Service) secret(ctx context.Context, p *control.Provider) (string, error) {
	if p.Sealed == nil {
		return "", nil
	}
	key, err := s.config.Key(ctx)
	if err != nil {
		return "", err
	}
	plain, err := key.Open(purpose(p), p.Sealed)
	if err != nil {
		return "", ais.Errorf(ais.Unavailable, "open the secret of identity provider %q: %w", p.Name, err)
	}
	return string(plain), nil
}
