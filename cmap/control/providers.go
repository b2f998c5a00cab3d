package control

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/userinput"
)

// The commands about identity providers.
const (
	KindProviderPut    Kind = "provider.put"
	KindProviderDelete Kind = "provider.delete"
)

// The kinds of identity providers.
const (
	ProviderOIDC = "oidc"
	ProviderLDAP = "ldap"
)

const (
	providersMax     = 32 // part of apply
	providerBytesMax = 128 << 10
	sessionMax       = 12 * time.Hour
	keyLifeMax       = 365 * 24 * time.Hour
)

// Provider is an OpenID Connect provider or an LDAP directory whose users may sign in.
type Provider struct {
	Name string `json:"name"`
	ProviderSettings
	Sealed      []byte           `json:"sealed,omitempty"` // the client secret or bind password, sealed by the key of the cluster
	CreatedUnix int64            `json:"created"`          // milliseconds
	Revision    ais.ControlIndex `json:"revision,omitempty"`
}

// ProviderSettings are stored as they were given: an empty field stands for its default. api.IdentitySettings has the
// same fields, and describes them.
type ProviderSettings struct {
	Kind       string            `json:"kind"`
	URL        string            `json:"url"`
	CA         string            `json:"ca,omitempty"`
	Rules      []ProviderRule    `json:"rules,omitempty"`
	Variables  map[string]string `json:"variables,omitempty"`
	SessionMax string            `json:"session_max,omitempty"`
	KeyMax     string            `json:"key_max,omitempty"`

	QuotaBytes   int64 `json:"quota_bytes,omitempty"`
	QuotaObjects int64 `json:"quota_objects,omitempty"`

	ClientID  string   `json:"client_id,omitempty"`
	Audiences []string `json:"audiences,omitempty"`
	Scopes    []string `json:"scopes,omitempty"`
	NameClaim string   `json:"name_claim,omitempty"`

	BindDN        string `json:"bind_dn,omitempty"`
	UserBase      string `json:"user_base,omitempty"`
	UserAttribute string `json:"user_attribute,omitempty"`
	UserFilter    string `json:"user_filter,omitempty"`
	GroupBase     string `json:"group_base,omitempty"`
	GroupFilter   string `json:"group_filter,omitempty"`
	Recheck       string `json:"recheck,omitempty"`
}

// ProviderRule gives groups and policies to the users whose claims match.
type ProviderRule struct {
	Match    map[string]string `json:"match"` // each claim needs a value that matches its pattern, in which * is any text
	Groups   []string          `json:"groups,omitempty"`
	Policies []string          `json:"policies,omitempty"`
}

// ProviderPut adds a provider, or replaces the revision that it names. Its logins end if names may now mean other people.
type ProviderPut struct {
	Provider Provider `json:"provider"`
}

// ProviderDelete removes a provider and its logins.
type ProviderDelete struct {
	Name string `json:"name"`
}

// Kind implements Command.
func (ProviderPut) Kind() Kind { return KindProviderPut }

// Kind implements Command.
func (ProviderDelete) Kind() Kind { return KindProviderDelete }

// Providers returns all identity providers, by name.
func (v *View) Providers() []*Provider { return v.providers }

// Provider finds an identity provider. The error is of kind NotFound.
func (v *View) Provider(name string) (*Provider, error) {
	p, ok := find(v.providers, name, providerName)
	if !ok {
		return nil, ais.NounErrorf(ais.NotFound, ais.NounUser, "identity provider %.100q does not exist", name)
	}
	return p, nil
}

func providerName(p *Provider) string { return p.Name }

// SessionLimit returns the longest life of the temporary credentials of the provider's users.
func (p *Provider) SessionLimit() time.Duration {
	d, _ := time.ParseDuration(p.SessionMax) // checked before it was stored
	return cmp.Or(d, sessionMax)
}

// KeyLimit returns the longest life of its users' access keys, or 0 if those cannot outlast a sign-in.
func (p *Provider) KeyLimit() time.Duration {
	d, _ := userinput.DurationWithPlus(cmp.Or(p.KeyMax, "0s")) // checked before it was stored
	return d
}

// ServesPeople reports whether people can sign in, and not only workloads with their tokens.
func (p *Provider) ServesPeople() bool { return p.Kind == ProviderLDAP || p.ClientID != "" }

// Source is equal for two providers at which a name means the same user. It is stored.
func (p *Provider) Source() string {
	return strings.Join([]string{p.URL, cmp.Or(p.NameClaim, "sub"), p.UserBase, cmp.Or(p.UserAttribute, "uid")}, "\n")
}

// RecheckPeriod returns how often the signed-in users of an LDAP directory are looked up again.
func (p *Provider) RecheckPeriod() time.Duration {
	d, _ := time.ParseDuration(p.Recheck) // checked before it was stored
	return cmp.Or(d, time.Minute)
}

// Grants returns the groups and policies of all rules that the claims match.
func (p *Provider) Grants(claims Claims) (groups, policies []string) {
	for _, rule := range p.Rules {
		all := true
		for claim, pattern := range rule.Match {
			all = all && slices.ContainsFunc(claims[claim], func(value string) bool { return p.matches(pattern, value) })
		}
		if all {
			groups, policies = append(groups, rule.Groups...), append(policies, rule.Policies...)
		}
	}
	return groups, policies
}

// Relevant returns the claims that a login must keep: those of the variables, and one value for each pattern.
func (p *Provider) Relevant(claims Claims) Claims {
	kept := Claims{}
	for _, rule := range p.Rules {
		for claim, pattern := range rule.Match {
			values := slices.Sorted(slices.Values(claims[claim]))
			if i := slices.IndexFunc(values, func(value string) bool { return p.matches(pattern, value) }); i >= 0 {
				kept[claim] = append(kept[claim], values[i])
			}
		}
	}
	for _, claim := range p.Variables {
		if len(claims[claim]) > 0 {
			kept[claim] = slices.Clone(claims[claim])
		}
	}
	for claim, values := range kept {
		slices.Sort(values)
		kept[claim] = slices.Compact(values)
	}
	return kept
}

// matches compares a value with a pattern. LDAP ignores case.
func (p *Provider) matches(pattern, value string) bool {
	if p.Kind == ProviderLDAP {
		pattern, value = strings.ToLower(pattern), strings.ToLower(value)
	}
	parts := strings.Split(pattern, "*")
	rest, ok := strings.CutPrefix(value, parts[0])
	if len(parts) == 1 {
		return pattern == value
	}
	for _, part := range parts[1 : len(parts)-1] {
		_, after, found := strings.Cut(rest, part)
		rest, ok = after, ok && found
	}
	return ok && strings.HasSuffix(rest, parts[len(parts)-1])
}

func (c ProviderPut) check() error {
	p := &c.Provider
	invalid := func(format string, args ...any) error {
		return ais.NounErrorf(ais.Invalid, ais.NounUser, "identity provider %.100q: "+format, append([]any{p.Name}, args...)...)
	}
	within := func(text string, least, most time.Duration) bool {
		d, err := time.ParseDuration(text)
		return text == "" || err == nil && d >= least && d <= most
	}
	switch {
	case CheckRemoteName(p.Name) != nil || p.Name == "arn": // its users would look like ARNs in a bucket policy
		return invalid("use up to %d letters, digits, '.', '_' and '-', starting with a letter or digit; the name arn is reserved", remoteNameMax)
	case p.Kind != ProviderOIDC && p.Kind != ProviderLDAP:
		return invalid("kind %.100q: want oidc or ldap", p.Kind)
	case encodedSize(p) > providerBytesMax:
		return invalid("its settings exceed %s", FormatSize(providerBytesMax))
	case p.QuotaBytes < 0 || p.QuotaObjects < 0:
		return invalid("a quota must be positive, or 0 for none")
	case !within(p.SessionMax, 15*time.Minute, sessionMax):
		return invalid("session_max %.100q: want 15m to 12h", p.SessionMax)
	case p.KeyMax != "" && (p.KeyLimit() < time.Hour || p.KeyLimit() > keyLifeMax):
		return invalid("key_max %.100q: want 1h to 365d", p.KeyMax)
	case p.KeyMax != "" && !p.ServesPeople():
		return invalid("key_max needs a client id, because workloads get no access keys")
	case !within(p.Recheck, time.Second, time.Hour):
		return invalid("recheck %.100q: want 1s to 1h", p.Recheck)
	}
	for i, rule := range p.Rules {
		if len(rule.Match) == 0 || len(rule.Groups)+len(rule.Policies) == 0 {
			return invalid("rule %d needs a claim to match, and a group or policy to give", i+1)
		}
		for claim, pattern := range rule.Match {
			if claim == "" || pattern == "" {
				return invalid("rule %d has an empty claim or pattern", i+1)
			}
		}
	}
	for name, claim := range p.Variables {
		if name == "" || claim == "" || strings.Trim(name, "abcdefghijklmnopqrstuvwxyz0123456789_-") != "" {
			return invalid("variable %.100q: want a name of lower-case letters, digits, '_' and '-', and a claim", name)
		}
	}
	return nil
}

func (c ProviderPut) apply(next *View, at ais.ControlIndex) (Result, error) {
	p := c.Provider
	old, found := find(next.providers, p.Name, providerName)
	if !found {
		old = &Provider{}
	}
	if err := checkRevision("identity provider", p.Name, found, old.Revision, p.Revision); err != nil {
		return Result{}, err
	}
	if !found && len(next.providers) >= providersMax {
		return Result{}, ais.NounErrorf(ais.Invalid, ais.NounUser, "the cluster has reached its limit of %d identity providers", providersMax)
	}
	if p.Kind != old.Kind || p.URL != old.URL || p.ClientID != old.ClientID || !slices.Equal(p.Audiences, old.Audiences) ||
		p.NameClaim != old.NameClaim || p.UserBase != old.UserBase || p.UserAttribute != old.UserAttribute {
		next.logins = without(next.logins, func(l *Login) bool { return l.Provider == p.Name })
	}
	succeedProvider(next, &p)
	p.Revision = at
	next.providers = placed(next.providers, &p, providerName)
	return Result{}, nil
}

func (c ProviderDelete) check() error { return nil }

func (c ProviderDelete) apply(next *View, _ ais.ControlIndex) (Result, error) {
	old, err := next.Provider(c.Name)
	if err != nil {
		return Result{}, err
	}
	retireProvider(next, old)
	next.providers = without(next.providers, func(p *Provider) bool { return p.Name == c.Name })
	next.logins = without(next.logins, func(l *Login) bool { return l.Provider == c.Name })
	return Result{}, nil
}

// checkUnmapped refuses to remove a group or a policy that the rule of a provider gives.
func checkUnmapped(v *View, what, name string, of func(ProviderRule) []string) error {
	for _, p := range v.providers {
		if slices.ContainsFunc(p.Rules, func(r ProviderRule) bool { return slices.Contains(of(r), name) }) {
			return ais.NounErrorf(ais.Precondition, ais.NounUser, "%s %q: a rule of identity provider %q gives it", what, name, p.Name)
		}
	}
	return nil
}
