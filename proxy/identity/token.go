package identity

import (
	"cmp"
	"context"
	"encoding/base64"
	"encoding/json"
	"errors"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/coreos/go-oidc/v3/oidc"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap/control"
)

// metadataLife is how long a node uses a provider's metadata and keys. A key that it does not know is fetched at once.
const metadataLife = 10 * time.Minute

// metadata is the result of OpenID Connect discovery. It caches the provider's keys.
type metadata struct {
	*oidc.Provider
	fetched time.Time
}

func checkOIDCSettings(p *control.Provider, address *url.URL, secret string) error {
	switch {
	case !secure(address):
		return invalid("the issuer must be an https URL; http is accepted for loopback addresses only")
	case p.ClientID == "" && len(p.Audiences) == 0, slices.Contains(p.Audiences, ""):
		return invalid("an oidc provider needs a client id, for people, or an audience, for the tokens of workloads")
	case p.ClientID == "" && (secret != "" || len(p.Scopes) > 0):
		return invalid("a client secret and scopes need a client id")
	case cmp.Or(p.BindDN, p.UserBase, p.UserAttribute, p.UserFilter, p.GroupBase, p.GroupFilter, p.Recheck) != "":
		return invalid("an oidc provider takes no bind_dn, recheck, user_ or group_ settings")
	}
	return nil
}

func (l *link) tryOIDC(ctx context.Context) error {
	m, err := l.discover(ctx)
	if err == nil && l.ClientID != "" && m.Endpoint().TokenURL == "" {
		return invalid("it has no token endpoint, so people cannot sign in: give an audience instead of a client id")
	}
	return err
}

// discover returns the provider's metadata. Simultaneous sign-ins share one download, and so one set of keys.
func (l *link) discover(ctx context.Context) (*metadata, error) {
	select {
	case l.discovering <- struct{}{}:
		defer func() { <-l.discovering }()
	case <-ctx.Done():
		return nil, unavailable("wait for the OpenID configuration", ctx.Err())
	}
	if l.metadata != nil && l.now().Sub(l.metadata.fetched) < metadataLife {
		return l.metadata, nil
	}
	found, err := oidc.NewProvider(oidc.ClientContext(ctx, l.http), l.URL)
	if err != nil {
		return nil, unavailable("read the OpenID configuration", err)
	}
	l.metadata = &metadata{found, l.now()}
	return l.metadata, nil
}

// issuerOf finds the provider that a token claims to be from. Nothing is verified yet.
func issuerOf(all []*control.Provider, token string) (*control.Provider, error) {
	_, rest, _ := strings.Cut(token, ".")
	payload, _, _ := strings.Cut(rest, ".")
	var document map[string]any
	text, err := base64.RawURLEncoding.DecodeString(payload)
	if err != nil || json.Unmarshal(text, &document) != nil {
		return nil, ais.NounErrorf(ais.Denied, NounToken, "the token is not a JSON Web Token")
	}
	claims := flatten(document)
	for _, p := range all {
		if slices.Contains(claims["iss"], p.URL) && accepts(p, claims["aud"]) {
			return p, nil
		}
	}
	return nil, ais.NounErrorf(ais.Denied, NounToken, "no identity provider has the issuer %.200q and the audience %.200q",
		strings.Join(claims["iss"], " "), strings.Join(claims["aud"], " "))
}

func accepts(p *control.Provider, audiences []string) bool {
	return slices.ContainsFunc(audiences, func(a string) bool { return a != "" && a == p.ClientID || slices.Contains(p.Audiences, a) })
}

// verify checks a token's signature, algorithm, issuer, audience and times, and returns its claims.
func (l *link) verify(ctx context.Context, m *metadata, raw string) (control.Claims, error) {
	token, err := m.Verifier(&oidc.Config{SkipClientIDCheck: true, Now: l.now}).Verify(ctx, raw)
	if expired, ok := errors.AsType[*oidc.TokenExpiredError](err); ok {
		return nil, ais.NounErrorf(ais.Denied, NounExpired, "the token expired at %s", expired.Expiry.UTC().Format(time.RFC3339))
	}
	var document map[string]any
	switch {
	case err != nil && strings.Contains(err.Error(), "signature: fetching keys"): // the library has no type for this error
		return nil, unavailable("read the signing keys", err)
	case err != nil:
		return nil, ais.NounErrorf(ais.Denied, NounToken, "the token is not valid: %w", err)
	case !accepts(l.Provider, token.Audience) || token.Subject == "" || token.Claims(&document) != nil:
		return nil, ais.NounErrorf(ais.Denied, NounToken, "the token is for another audience, or has no subject")
	}
	return flatten(document), nil
}

// personOf names the user that verified claims describe.
func (l *link) personOf(claims control.Claims) (person, error) {
	nameClaim := cmp.Or(l.NameClaim, "sub")
	if emailUnverified(claims) {
		if nameClaim == "email" {
			return person{}, denied("identity provider %q names users by email, but %s", l.Name, unverifiedReason)
		}
		delete(claims, "email") // anybody can enter an address
	}
	if len(claims[nameClaim]) != 1 {
		return person{}, denied("identity provider %q did not send the claim %q, which names the user", l.Name, nameClaim)
	}
	names := slices.Concat(claims["preferred_username"], claims["email"], claims["name"], claims[nameClaim])
	return person{name: claims[nameClaim][0], displayName: names[0], claims: claims}, nil
}

const unverifiedReason = "it sent email_verified: false, so the address is ignored"

func emailUnverified(claims control.Claims) bool {
	return slices.Contains(claims["email_verified"], "false")
}

// explainMissing completes the message that no rule matches, if a claim that the rules use was withheld.
func explainMissing(p *control.Provider, claims control.Claims) string {
	switch {
	case lacksGroups(p, claims):
		return ": " + overflowReason
	case emailUnverified(claims) && slices.Contains(claimsOf(p), "email"):
		return ": " + unverifiedReason
	}
	return ""
}

// flatten turns JSON into claims. The members of an object get dotted names, such as realm_access.roles.
func flatten(document map[string]any) control.Claims {
	claims := control.Claims{}
	var add func(name string, value any)
	add = func(name string, value any) {
		switch value := value.(type) {
		case string:
			if value != "" {
				claims[name] = append(claims[name], value)
			}
		case bool:
			add(name, strconv.FormatBool(value))
		case float64:
			add(name, strconv.FormatFloat(value, 'f', -1, 64))
		case []any:
			for _, item := range value {
				add(name, item)
			}
		case map[string]any:
			for member, item := range value {
				add(name+"."+member, item)
			}
		}
	}
	for name, value := range document {
		add(name, value)
	}
	return claims
}
