package client

import "time"

// IdentitySettings define an identity provider. They are returned as they were given: an empty field is its default.
type IdentitySettings struct {
	Kind       string            `json:"kind"`         // "oidc" or "ldap"
	URL        string            `json:"url"`          // the issuer; or ldaps://HOST, or ldap://HOST for StartTLS
	CA         string            `json:"ca,omitempty"` // PEM certificates to trust instead of the system's
	Rules      []IdentityRule    `json:"rules,omitempty"`
	Variables  map[string]string `json:"variables,omitempty"`   // the claim of each ${aws:PrincipalTag/NAME}
	SessionMax string            `json:"session_max,omitempty"` // the longest life of credentials: 15m to 12h, the default
	KeyMax     string            `json:"key_max,omitempty"`     // the longest life of people's access keys: 1h to 365d; default: that of their sign-in

	// A quota applies to each user, and limits the sum of the buckets that the user owns; 0 is no limit.
	QuotaBytes   int64 `json:"quota_bytes,omitempty"`
	QuotaObjects int64 `json:"quota_objects,omitempty"`

	ClientID  string   `json:"client_id,omitempty"`  // without it, only the tokens of workloads are accepted
	Audiences []string `json:"audiences,omitempty"`  // accepted beside the client id
	Scopes    []string `json:"scopes,omitempty"`     // default: openid, profile and email
	NameClaim string   `json:"name_claim,omitempty"` // default: sub

	BindDN        string `json:"bind_dn,omitempty"` // the account that searches; default: anonymous
	UserBase      string `json:"user_base,omitempty"`
	UserAttribute string `json:"user_attribute,omitempty"` // default: uid
	UserFilter    string `json:"user_filter,omitempty"`    // what a user's entry must also match
	GroupBase     string `json:"group_base,omitempty"`
	GroupFilter   string `json:"group_filter,omitempty"` // with {dn} or {name}
	Recheck       string `json:"recheck,omitempty"`      // how often signed-in users are looked up: 1s to 1h, default 1m
}

// IdentityRule gives groups and policies to the users whose claims match.
type IdentityRule struct {
	Match    map[string]string `json:"match"` // each claim needs a value that matches its pattern, in which * is any text
	Groups   []string          `json:"groups,omitempty"`
	Policies []string          `json:"policies,omitempty"`
}

// IdentityProvider is an OpenID Connect provider or an LDAP directory. Its secret is never shown.
type IdentityProvider struct {
	Name string `json:"name"`
	IdentitySettings
	HasSecret bool      `json:"has_secret"`
	SignedIn  int       `json:"signed_in"` // users whose credentials may still be valid
	Created   time.Time `json:"created"`
}

// IdentityProviderCreate defines an identity provider.
type IdentityProviderCreate struct {
	Name string `json:"name"`
	IdentitySettings
	// Secret is the client secret or the bind password. If it is empty, a replaced provider keeps its secret, unless
	// the URL, the client id or the bind DN changes.
	Secret string `json:"secret,omitempty"`
	Force  bool   `json:"force,omitempty"` // replace a provider of this name
}

// IdentityProviderList is all identity providers by name.
type IdentityProviderList struct {
	Providers []IdentityProvider `json:"providers"`
}

// LoginChoice is a provider at which people can sign in.
type LoginChoice struct {
	Name string `json:"name"`
	Kind string `json:"kind"`
}

// LoginChoices is what a sign-in page offers.
type LoginChoices struct {
	Providers []LoginChoice `json:"providers"`
}

// LoginBegin starts a sign-in at an OpenID Connect provider: the code flow with a redirect URI, the device flow without.
type LoginBegin struct {
	Provider    string `json:"provider"`
	RedirectURI string `json:"redirect_uri,omitempty"`
}

// LoginStart is what the client needs to continue a sign-in.
type LoginStart struct {
	URL string `json:"url"` // where the person signs in

	State    string `json:"state,omitempty"` // must come back with the code
	Verifier string `json:"verifier,omitempty"`

	UserCode        string `json:"user_code,omitempty"`
	DeviceCode      string `json:"device_code,omitempty"`
	IntervalSeconds int    `json:"interval_seconds,omitempty"` // between two polls
	ExpiresSeconds  int    `json:"expires_seconds,omitempty"`
}

// LoginProof completes a sign-in with one of: a code, a device code, a name and password.
type LoginProof struct {
	Provider    string `json:"provider"`
	Code        string `json:"code,omitempty"`
	Verifier    string `json:"verifier,omitempty"`
	RedirectURI string `json:"redirect_uri,omitempty"`
	DeviceCode  string `json:"device_code,omitempty"`
	Username    string `json:"username,omitempty"`
	Password    string `json:"password,omitempty"`
}

// The states of a Login.
const (
	LoginDone     = "done"
	LoginPending  = "pending"   // poll again
	LoginSlowDown = "slow_down" // poll again, and wait five seconds longer from now on
)

// Login is the result of a sign-in. It has temporary credentials if its state is LoginDone.
type Login struct {
	State        string    `json:"state"`
	User         string    `json:"user,omitempty"` // PROVIDER:NAME
	DisplayName  string    `json:"display_name,omitempty"`
	AccessKey    string    `json:"access_key,omitempty"`
	SecretKey    string    `json:"secret_key,omitempty"`
	SessionToken string    `json:"session_token,omitempty"`
	Expires      time.Time `json:"expires,omitzero"`
}
