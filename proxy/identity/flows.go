package identity

import (
	"context"
	"crypto/rand"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strings"

	"github.com/coreos/go-oidc/v3/oidc"
	"golang.org/x/oauth2"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap/control"
)

// Start is the first step of a person's sign-in at an OpenID Connect provider. The client keeps it; no node does.
type Start struct {
	URL string // where the person signs in

	State, Verifier string // of the code flow

	UserCode, DeviceCode            string // of the device flow
	IntervalSeconds, ExpiresSeconds int
}

// Begin starts the code flow with PKCE (RFC 7636), or without a redirect URI the device flow (RFC 8628).
func (s *Service) Begin(ctx context.Context, provider, redirectURI string) (start Start, err error) {
	p, err := s.config.State.View().Provider(provider)
	if err != nil {
		return start, err
	}
	if p.ClientID == "" {
		return start, invalid("identity provider %q has no client id, so it has no sign-in by browser", p.Name)
	}
	err = s.call(ctx, p, func(ctx context.Context, l *link) error {
		m, err := l.discover(ctx)
		if err != nil {
			return err
		}
		if redirectURI == "" {
			start, err = l.beginDevice(ctx, m)
		} else {
			start = Start{State: rand.Text(), Verifier: oauth2.GenerateVerifier()}
			client := oauth2.Config{ClientID: l.ClientID, Endpoint: m.Endpoint(), RedirectURL: redirectURI, Scopes: l.scopes()}
			start.URL = client.AuthCodeURL(start.State, oauth2.S256ChallengeOption(start.Verifier), oidc.Nonce(nonceOf(start.Verifier)))
		}
		if page, bad := url.Parse(start.URL); err == nil && (bad != nil || !secure(page)) {
			return unavailable("start the sign-in", errors.New("the provider's sign-in page is not an https URL"))
		}
		return err
	})
	return start, err
}

// nonceOf ties the ID token to the client that began the flow, even if the provider ignores PKCE.
func nonceOf(verifier string) string { return oauth2.S256ChallengeFromVerifier("nonce " + verifier) }

func (l *link) scopes() []string {
	if len(l.Scopes) == 0 {
		return []string{oidc.ScopeOpenID, "profile", "email"}
	}
	if slices.Contains(l.Scopes, oidc.ScopeOpenID) {
		return l.Scopes
	}
	return append([]string{oidc.ScopeOpenID}, l.Scopes...)
}

// checkOIDC verifies a token, or redeems a code for one.
func (l *link) checkOIDC(ctx context.Context, proof *Proof) (person, error) {
	m, err := l.discover(ctx)
	if err != nil {
		return person{}, err
	}
	var claims control.Claims
	if proof.Token != "" {
		claims, err = l.verify(ctx, m, proof.Token)
	} else {
		claims, err = l.redeem(ctx, m, proof)
	}
	if err != nil {
		return person{}, err
	}
	return l.personOf(claims)
}

func (l *link) redeem(ctx context.Context, m *metadata, proof *Proof) (control.Claims, error) {
	form := deviceGrant(proof.DeviceCode)
	if proof.Code != "" {
		form = url.Values{"grant_type": {"authorization_code"}, "code": {proof.Code}, "code_verifier": {proof.Verifier}, "redirect_uri": {proof.RedirectURI}}
	}
	if l.ClientID == "" || proof.Code != "" && proof.Verifier == "" {
		return nil, invalid("a code needs its verifier, and a provider with a client id")
	}
	var reply struct {
		IDToken     string `json:"id_token"`
		AccessToken string `json:"access_token"`
	}
	if err := l.post(ctx, m, m.Endpoint().TokenURL, form, &reply); err != nil {
		return nil, err
	}
	claims, err := l.verify(ctx, m, reply.IDToken)
	switch {
	case err != nil:
		return nil, err
	case proof.Code != "" && !slices.Contains(claims["nonce"], nonceOf(proof.Verifier)):
		return nil, denied("the code belongs to another sign-in")
	case m.UserInfoEndpoint() == "":
		return claims, nil
	}
	// Many providers put groups and names only there.
	var document map[string]any
	info, err := m.UserInfo(oidc.ClientContext(ctx, l.http), oauth2.StaticTokenSource(&oauth2.Token{AccessToken: reply.AccessToken}))
	if err == nil {
		err = info.Claims(&document)
	}
	if err != nil {
		return nil, unavailable("read the user's claims", err)
	}
	if !slices.Contains(claims["sub"], info.Subject) {
		return nil, denied("identity provider %q sent the claims of another user", l.Name)
	}
	for name, values := range flatten(document) {
		if claims[name] == nil {
			claims[name] = values
		}
	}
	return claims, l.completeGroups(ctx, m, reply.AccessToken, claims)
}

// errTooManyRequests is a reply with status 429 and without an error code.
var errTooManyRequests = errors.New("429 Too Many Requests")

// refusalError is an error reply of a provider: RFC 6749, section 5.2.
type refusalError struct {
	Code        string `json:"error"`
	Description string `json:"error_description"`
}

func (e *refusalError) Error() string {
	return fmt.Sprintf("%.300s", strings.TrimSuffix(e.Code+": "+e.Description, ": "))
}

// usesBasic reports whether the client's id and secret go into the Authorization header instead of the form.
func (l *link) usesBasic(m *metadata) bool {
	var offered struct {
		Methods []string `json:"token_endpoint_auth_methods_supported"`
	}
	return l.secret != "" && (m.Claims(&offered) != nil || offered.Methods == nil || slices.Contains(offered.Methods, "client_secret_basic"))
}

// post sends a form as the cluster's client. Package oauth2 can neither poll once nor authenticate a device request.
func (l *link) post(ctx context.Context, m *metadata, endpoint string, form url.Values, out any) error {
	basic := l.usesBasic(m)
	if !basic {
		form.Set("client_id", l.ClientID)
	}
	if !basic && l.secret != "" {
		form.Set("client_secret", l.secret)
	}
	r, err := http.NewRequestWithContext(ctx, http.MethodPost, endpoint, strings.NewReader(form.Encode()))
	if err != nil {
		return unavailable("call the provider", err)
	}
	r.Header.Set("Content-Type", "application/x-www-form-urlencoded")
	if basic {
		r.SetBasicAuth(url.QueryEscape(l.ClientID), url.QueryEscape(l.secret))
	}
	reply, err := l.http.Do(r)
	if err != nil {
		return unavailable("call the provider", err)
	}
	defer func() { _ = reply.Body.Close() }() // it is only read
	var refusal refusalError
	if reply.StatusCode != http.StatusOK {
		out = &refusal
	}
	switch err := json.NewDecoder(reply.Body).Decode(out); {
	case reply.StatusCode >= http.StatusInternalServerError:
		return unavailable("call the provider", errors.New(reply.Status))
	case reply.StatusCode == http.StatusTooManyRequests && refusal.Code == "":
		return unavailable("call the provider", errTooManyRequests)
	case err != nil:
		return unavailable("read the provider's reply with status "+reply.Status, err)
	case reply.StatusCode == http.StatusOK:
		return nil
	case refusal.Code == "authorization_pending":
		return ais.NounErrorf(ais.Precondition, NounPending, "the sign-in has not been approved yet")
	case refusal.Code == "slow_down":
		return ais.NounErrorf(ais.Precondition, NounSlowDown, "the sign-in has not been approved yet")
	}
	return denied("identity provider %q refused the sign-in: %w", l.Name, &refusal)
}
