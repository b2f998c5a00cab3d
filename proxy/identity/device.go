package identity

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/url"
	"strings"

	"golang.org/x/oauth2"

	"github.com/ais/ais"
)

// verifierMark joins the provider's device code and a PKCE verifier into the code that the client keeps and sends back.
const verifierMark = "~ais-pkce~"

// beginDevice starts the device flow. No one request suits all providers, and their metadata does not tell them apart,
// so a refused request is corrected once:
//
//   - Authentik and Entra ID need client_id in the form. Okta refuses it beside an Authorization header.
//   - Keycloak can require PKCE, which RFC 8628 does not have.
func (l *link) beginDevice(ctx context.Context, m *metadata) (Start, error) {
	if m.Endpoint().DeviceAuthURL == "" {
		return Start{}, invalid("identity provider %q does not offer the device flow", l.Name)
	}
	form := url.Values{"client_id": {l.ClientID}, "scope": {strings.Join(l.scopes(), " ")}}
	start, err := l.requestDeviceCode(ctx, m, form)
	refusal, refused := errors.AsType[*refusalError](err)
	switch {
	case refused && strings.Contains(refusal.Description, "code_challenge"):
		verifier := oauth2.GenerateVerifier()
		form.Set("code_challenge", oauth2.S256ChallengeFromVerifier(verifier))
		form.Set("code_challenge_method", "S256")
		start, err = l.requestDeviceCode(ctx, m, form)
		start.DeviceCode += verifierMark + verifier
	case refused && refusal.Code == "invalid_request" && l.usesBasic(m):
		form.Del("client_id")
		start, err = l.requestDeviceCode(ctx, m, form)
		if err != nil {
			err = fmt.Errorf("%w (with client_id in the form: %w)", err, refusal)
		}
	}
	return start, err
}

func (l *link) requestDeviceCode(ctx context.Context, m *metadata, form url.Values) (Start, error) {
	var reply struct {
		DeviceCode string `json:"device_code"`
		UserCode   string `json:"user_code"`
		URI        string `json:"verification_uri"`
		URL        string `json:"verification_url"` // Google's name for it
		Complete   string `json:"verification_uri_complete"`
		Interval   int    `json:"interval"`
		ExpiresIn  int    `json:"expires_in"`
	}
	err := l.post(ctx, m, m.Endpoint().DeviceAuthURL, form, &reply)
	if ais.NounOf(err) == NounSlowDown || errors.Is(err, errTooManyRequests) {
		return Start{}, ais.Errorf(ais.Precondition, "identity provider %q limits how many device sign-ins start, and may count "+
			"all users of this cluster together: try again later, or have its limit raised", l.Name)
	}
	const defaultInterval = 5 // RFC 8628, section 3.2
	return Start{URL: cmp.Or(reply.Complete, reply.URI, reply.URL), UserCode: reply.UserCode, DeviceCode: reply.DeviceCode,
		IntervalSeconds: cmp.Or(reply.Interval, defaultInterval), ExpiresSeconds: reply.ExpiresIn}, err
}

// deviceGrant returns the form that redeems a code of beginDevice.
func deviceGrant(code string) url.Values {
	code, verifier, proved := strings.Cut(code, verifierMark)
	form := url.Values{"grant_type": {"urn:ietf:params:oauth:grant-type:device_code"}, "device_code": {code}}
	if proved {
		form.Set("code_verifier", verifier)
	}
	return form
}
