package s3

import (
	"net/url"
	"strings"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/access"
	"github.com/ais/ais/internal/auditlog"
	"github.com/ais/ais/proxy/identity"
)

// The STS actions that take an identity provider's word instead of a signature. The second is MinIO's.
const (
	assumeWithToken    = "AssumeRoleWithWebIdentity"
	assumeWithPassword = "AssumeRoleWithLDAPIdentity"
)

// assumeFederated answers both actions. RoleArn selects a provider if it ends in the name of one, and says nothing otherwise.
func (r *request) assumeFederated(action string, form url.Values) (err error) {
	service := r.h.config.Identity
	if err := checkSessionForm(form); err != nil {
		return err
	}
	terms := identity.Terms{Name: form.Get("RoleSessionName")}
	if len(terms.Name) > sessionNameMax {
		return failArgument("RoleSessionName must have at most 64 characters", "RoleSessionName", terms.Name)
	}
	if terms.Life, err = sessionLifeOf(form); err != nil {
		return err
	}
	if terms.Policy, err = r.sessionPolicy(form); err != nil {
		return err
	}
	proof := identity.Proof{Token: strings.TrimSpace(form.Get("WebIdentityToken")), Username: form.Get("LDAPUsername"), Password: form.Get("LDAPPassword")}
	if action == assumeWithToken && proof.Token == "" {
		return failArgument("WebIdentityToken is required", "WebIdentityToken", "")
	}
	if _, role, _ := strings.Cut(form.Get("RoleArn"), ":role/"); service.Has(role) {
		proof.Provider = role
	} else if provider, name, ok := strings.Cut(proof.Username, ":"); ok && service.Has(provider) {
		proof.Provider, proof.Username = provider, name
	}
	s, err := service.SignIn(r.context(), proof, terms)
	identity.Audit(auditlog.From(r.ctx), s, err)
	if err != nil {
		return signInFailure(err)
	}
	if len(s.Token) > sessionTokenMax {
		return tokenTooLarge()
	}
	b := appendAssumedUser(r.openResult(action), &access.User{ID: s.User(), Name: s.User()}, s.Name)
	if action == assumeWithToken {
		b = appendElement(b, "SubjectFromWebIdentityToken", s.Login.Name)
		b = appendElement(b, "Provider", s.Login.Provider)
	}
	r.sendResult(appendCredentials(b, s.SessionCredential, s.Expiry), action)
	return nil
}

func signInFailure(err error) error {
	code := codeAccessDenied
	switch noun := ais.NounOf(err); {
	case noun == identity.NounToken:
		code = codeInvalidIdentityToken
	case noun == identity.NounExpired:
		code = codeExpiredIdentityToken
	case noun == identity.NounProvider:
		code = codeProviderUnavailable
	case ais.IsKind(err, ais.Invalid):
		code = codeInvalidRequest
	case !ais.IsKind(err, ais.Denied):
		return err
	}
	return &failure{code: code, message: err.Error(), err: err}
}
