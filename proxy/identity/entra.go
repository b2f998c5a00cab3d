package identity

import (
	"context"
	"encoding/json"
	"errors"
	"maps"
	"net/http"
	"slices"
	"strings"

	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/internal/access"
	"github.com/ais/ais/internal/policy"
)

// lacksGroups reports whether the provider's settings need groups that a token only refers to. Entra ID sends such
// tokens for users with more than 200 groups.
func lacksGroups(p *control.Provider, claims control.Claims) bool {
	referred := claims["_claim_names."+groupsClaim] != nil || slices.Contains(claims["hasgroups"], "true")
	return referred && claims[groupsClaim] == nil && slices.Contains(claimsOf(p), groupsClaim)
}

const overflowReason = "the user has too many groups for a token; add the scope User.Read, or have only the application's groups sent"

// checkGroupsKnown refuses a user whose missing groups might have brought a Deny.
func checkGroupsKnown(v *control.View, p *control.Provider, claims control.Claims) error {
	if !lacksGroups(p, claims) {
		return nil
	}
	denies := func(name string) bool { return hasDeny(v.NamedPolicy(name)) }
	restricts := func(r control.ProviderRule) bool { // any bucket policy can deny a group
		return r.Match[groupsClaim] != "" && (len(r.Groups) > 0 || slices.ContainsFunc(r.Policies, denies))
	}
	inConditions := slices.Contains(slices.Collect(maps.Values(p.Variables)), groupsClaim)
	if inConditions || slices.ContainsFunc(p.Rules, restricts) {
		return denied("identity provider %q: %s", p.Name, overflowReason)
	}
	return nil
}

// hasDeny reports whether a policy would restrict an administrator, or cannot be read.
func hasDeny(document string) bool {
	everything, _ := policy.Parse([]byte(access.Role("admin"))) // it is built in
	parsed, err := policy.Parse([]byte(document))
	return err != nil || !policy.Unrestricted(everything, parsed)
}

// completeGroups asks Microsoft Graph for the groups that did not fit into a token. Graph also serves the userinfo
// endpoint, so the access token goes to no other host; the address in the token is not followed. The scope User.Read
// suffices for getMemberObjects, but not for getMemberGroups. The reply also has the ids of roles and administrative units.
func (l *link) completeGroups(ctx context.Context, m *metadata, accessToken string, claims control.Claims) error {
	const step = "read the user's groups"
	graph, isGraph := strings.CutSuffix(m.UserInfoEndpoint(), "/oidc/userinfo")
	if !isGraph || !lacksGroups(l.Provider, claims) {
		return nil
	}
	r, err := http.NewRequestWithContext(ctx, http.MethodPost, graph+"/v1.0/me/getMemberObjects", strings.NewReader(`{"securityEnabledOnly":false}`))
	if err != nil {
		return unavailable(step, err)
	}
	r.Header.Set("Authorization", "Bearer "+accessToken)
	r.Header.Set("Content-Type", "application/json")
	reply, err := l.http.Do(r)
	if err != nil {
		return unavailable(step, err)
	}
	defer func() { _ = reply.Body.Close() }() // it is only read
	switch reply.StatusCode {
	case http.StatusOK:
	case http.StatusUnauthorized, http.StatusForbidden, http.StatusNotFound:
		return nil // the scope is missing; a rule on another claim may still match
	default:
		return unavailable(step, errors.New(reply.Status))
	}
	var groups struct {
		IDs []string `json:"value"`
	}
	if err := json.NewDecoder(reply.Body).Decode(&groups); err != nil {
		return unavailable(step, err)
	}
	claims[groupsClaim] = groups.IDs
	return nil
}
