package control

import (
	"slices"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/access"
)

// The commands about logins.
const (
	KindLoginPut    Kind = "login.put"
	KindLoginUpdate Kind = "login.update"
)

const (
	loginsMax     = 10_000 // of one provider; part of apply
	loginBytesMax = 4 << 10
)

// Claims are what a provider says about a user: the values of each claim or attribute.
type Claims map[string][]string

// Login records that a provider has vouched for a user with certain claims. It takes the place of an access key as the
// parent of temporary credentials, which stop working without it. It holds no secret.
type Login struct {
	Key         string `json:"key"` // begins with access.LoginPrefix, and is never used again
	Provider    string `json:"provider"`
	Name        string `json:"name"`
	DisplayName string `json:"display_name,omitempty"`
	Claims      Claims `json:"claims,omitempty"`
	ExpiryUnix  int64  `json:"expires"` // milliseconds; none of its temporary credentials lasts longer
}

// LoginPut adds a login or extends one, and drops those that have expired.
type LoginPut struct {
	Login    Login            `json:"login"`
	Revision ais.ControlIndex `json:"revision"`         // of the provider that verified the user
	NowUnix  int64            `json:"now"`              // milliseconds
	Extend   bool             `json:"extend,omitempty"` // the login must still exist, and only its expiry changes
}

// LoginUpdate replaces the claims of all logins of a user. Without claims it ends them; without a name, those of all users.
type LoginUpdate struct {
	Provider string `json:"provider"`
	Name     string `json:"name,omitempty"`
	Claims   Claims `json:"claims,omitempty"`
	// Suspend keeps the logins that would end, with their access keys, until an update gives them claims again.
	Suspend bool `json:"suspend,omitempty"`
}

// Kind implements Command.
func (LoginPut) Kind() Kind { return KindLoginPut }

// Kind implements Command.
func (LoginUpdate) Kind() Kind { return KindLoginUpdate }

// Logins returns all logins by key, including expired ones that have not been dropped yet.
func (v *View) Logins() []*Login { return v.logins }

// FindLogin finds a login by its key.
func FindLogin(v *View, key string) (*Login, bool) { return find(v.logins, key, loginKey) }

// User returns the name under which the cluster knows the user.
func (l *Login) User() string { return access.ExternalName(l.Provider, l.Name) }

// Suspended reports whether the login has no claims, so that no rule gives it access.
func (l *Login) Suspended() bool { return len(l.Claims) == 0 }

func loginKey(l *Login) string { return l.Key }

func checkLoginSize(item any) error {
	if encodedSize(item) > loginBytesMax {
		return ais.NounErrorf(ais.Invalid, ais.NounUser, "the claims that the rules and variables use exceed %s", FormatSize(loginBytesMax))
	}
	return nil
}

func (c LoginPut) check() error {
	if !access.IsLogin(c.Login.Key) || c.Login.Name == "" {
		return ais.NounErrorf(ais.Invalid, ais.NounUser, "a login needs a key and a name")
	}
	return checkLoginSize(c.Login)
}

func (c LoginPut) apply(next *View, _ ais.ControlIndex) (Result, error) {
	l := c.Login
	p, err := next.Provider(l.Provider)
	if err != nil {
		return Result{}, err
	}
	old, found := FindLogin(next, l.Key)
	if p.Revision != c.Revision || found != c.Extend {
		return Result{}, ais.NounErrorf(ais.Unavailable, ais.NounUser, "identity provider %q or the user changed during the sign-in: try again", p.Name)
	}
	if found {
		l = *old
		l.ExpiryUnix = max(old.ExpiryUnix, c.Login.ExpiryUnix)
	}
	live := without(next.logins, func(l *Login) bool { return l.ExpiryUnix <= c.NowUnix })
	if !found && len(without(live, func(l *Login) bool { return l.Provider != p.Name })) >= loginsMax {
		return Result{}, ais.NounErrorf(ais.Unavailable, ais.NounUser, "identity provider %q has reached its limit of %d signed-in users", p.Name, loginsMax)
	}
	next.logins = placed(live, &l, loginKey)
	rememberSignIn(next, &l, c.NowUnix)
	return Result{}, nil
}

func (c LoginUpdate) check() error {
	if c.Name == "" && len(c.Claims) > 0 {
		return ais.NounErrorf(ais.Invalid, ais.NounUser, "claims need the name of a user")
	}
	return checkLoginSize(c)
}

func (c LoginUpdate) apply(next *View, _ ais.ControlIndex) (Result, error) {
	meant := func(l *Login) bool { return l.Provider == c.Provider && (c.Name == "" || l.Name == c.Name) }
	if len(c.Claims) == 0 && !c.Suspend {
		next.logins = without(next.logins, meant)
		return Result{}, nil
	}
	next.logins = slices.Clone(next.logins)
	for i, l := range next.logins {
		if !meant(l) {
			continue
		}
		next.logins[i] = new(*l)
		next.logins[i].Claims = c.Claims
		if len(c.Claims) > 0 {
			changeSignOnUser(next, l.User(), func(s *SignOnUser) { s.Claims = c.Claims })
		}
	}
	return Result{}, nil
}

func (s *snapshot) identities(v *View) error {
	if v.providers, v.logins = s.Providers, s.Logins; !ordered(v.providers, providerName) || !ordered(v.logins, loginKey) {
		return s.corrupt("holds an identity provider or a login twice or out of order")
	}
	return nil
}
