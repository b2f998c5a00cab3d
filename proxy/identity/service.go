package identity

import (
	"cmp"
	"context"
	"crypto/rand"
	"log/slog"
	"maps"
	"slices"
	"strings"
	"sync"
	"time"
	"unicode"
	"unicode/utf8"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/internal/access"
	"github.com/ais/ais/internal/auth"
	"github.com/ais/ais/internal/seal"
	"github.com/ais/ais/internal/sockets"
)

// The nouns of errors that an API reports in its own way.
const (
	NounToken    ais.Noun = "identity token"    // Denied: the token is not valid
	NounExpired  ais.Noun = "expired token"     // Denied: the token has expired
	NounProvider ais.Noun = "identity provider" // Unavailable: it does not answer
	NounPending  ais.Noun = "pending sign-in"   // Precondition: the user has not approved the device yet
	NounSlowDown ais.Noun = "frequent polling"  // Precondition: the same, and the provider wants longer pauses
)

const (
	callMax    = 10 * time.Second // for all that one sign-in asks of a provider
	nameMax    = 200              // bytes; with the provider's name, it is stored as the owner of objects
	loginSlack = time.Hour        // a login outlasts its credentials by this, so that most sign-ins write nothing
)

// Config is what a Service is made of.
type Config struct {
	// State must acknowledge a command only when the other nodes have applied it.
	State   control.Proposer
	Key     func(context.Context) (*seal.Key, error) // the cluster's sealing key
	Primary func() bool                              // reports whether this node is the primary
	Network sockets.Network
	Now     func() time.Time
	Log     *slog.Logger
	// Earliest returns a time that has certainly come. Logins that ended before it are removed. Nil: Now.
	Earliest func() time.Time
}

// Service defines providers and signs their users in. It is safe for concurrent use.
type Service struct {
	config Config

	mu    sync.Mutex
	links map[string]*link // by provider
}

// New returns a service.
func New(c Config) *Service { return &Service{config: c, links: map[string]*link{}} }

// Proof is what a user presents: a token, a code with its verifier, a device code, or a name with its password.
type Proof struct {
	Provider string // may be empty for a token, and for a password if there is one directory

	Token                       string
	Code, Verifier, RedirectURI string
	DeviceCode                  string
	Username, Password          string
}

// Terms describes the credentials that are wanted.
type Terms struct {
	Name   string        // of the session; "" is the person's name
	Policy string        // the most that they allow; "" is no limit
	Life   time.Duration // cut to the provider's limit, which is also the default
}

// Session is the result of a sign-in.
type Session struct {
	auth.SessionCredential
	Name   string
	Expiry time.Time
	Login  *control.Login
}

// User returns the name under which the cluster knows the user.
func (s *Session) User() string { return s.Login.User() }

// person is whom a provider has vouched for.
type person struct {
	name, displayName string
	claims            control.Claims

	aliases   []string // the other names of a directory's entry
	lockedOut bool     // see account.lockedOut
}

// SignIn verifies a proof with its provider, and returns temporary credentials.
func (s *Service) SignIn(ctx context.Context, proof Proof, terms Terms) (*Session, error) {
	p, err := choose(s.config.State.View(), &proof)
	if err != nil {
		return nil, err
	}
	var who person
	err = s.call(ctx, p, func(ctx context.Context, l *link) (err error) {
		if p.Kind == control.ProviderLDAP {
			who, err = l.checkPassword(ctx, proof.Username, proof.Password)
		} else {
			who, err = l.checkOIDC(ctx, &proof)
		}
		return err
	})
	if err != nil {
		return nil, err
	}
	if !validName(who.name) {
		return nil, denied("identity provider %q gave no usable name for the user: want 1 to %d bytes without control characters", p.Name, nameMax)
	}
	if groups, policies := p.Grants(who.claims); len(groups)+len(policies) == 0 {
		return nil, denied("%w: no rule of identity provider %q matches%s", &unmappedError{access.ExternalName(p.Name, who.name)}, p.Name, explainMissing(p, who.claims))
	}
	name := access.ExternalName(p.Name, who.name)
	if s.anyDisabled(p, who.name) || s.anyDisabled(p, who.aliases...) {
		return nil, denied("%w: an administrator has disabled the user", &unmappedError{name})
	}
	if err := checkGroupsKnown(s.config.State.View(), p, who.claims); err != nil {
		return nil, err
	}
	if !validName(who.displayName) {
		who.displayName = who.name
	}
	out := &Session{Name: cmp.Or(terms.Name, who.displayName),
		Expiry: s.config.Now().Add(min(cmp.Or(terms.Life, p.SessionLimit()), p.SessionLimit())).Truncate(time.Second)}
	if out.Login, err = s.record(ctx, p, who, out.Expiry); err != nil {
		return nil, err
	}
	out.SessionCredential, err = auth.NewSession(s.config.State.View().Secrets().TicketKey, rand.Reader,
		auth.SessionRequest{Parent: out.Login.Key, Name: out.Name, Policy: terms.Policy, Expiry: out.Expiry})
	return out, err
}

func (s *Service) anyDisabled(p *control.Provider, names ...string) bool {
	return slices.ContainsFunc(names, func(name string) bool {
		known, ok := control.FindSignOnUser(s.config.State.View(), access.ExternalName(p.Name, name))
		return ok && known.Disabled
	})
}

func validName(name string) bool {
	return name != "" && len(name) <= nameMax && utf8.ValidString(name) && !strings.ContainsFunc(name, unicode.IsControl)
}

// choose finds the provider that is to verify a proof. A password is never tried at several directories.
func choose(v *control.View, proof *Proof) (*control.Provider, error) {
	kind := control.ProviderLDAP
	if proof.Token != "" || proof.Code != "" || proof.DeviceCode != "" {
		kind = control.ProviderOIDC
	}
	all := slices.DeleteFunc(slices.Clone(v.Providers()), func(p *control.Provider) bool {
		return p.Kind != kind || proof.Provider != "" && p.Name != proof.Provider
	})
	switch {
	case proof.Token != "":
		return issuerOf(all, proof.Token)
	case len(all) == 1:
		return all[0], nil
	case len(all) > 1:
		return nil, invalid("the cluster has several %s providers: name one, over STS as the role in RoleArn or as PROVIDER:USER in LDAPUsername", kind)
	case proof.Provider != "":
		return nil, invalid("the cluster has no %s provider %.100q", kind, proof.Provider)
	}
	return nil, invalid("the cluster has no %s provider", kind)
}

// Has reports whether a provider exists.
func (s *Service) Has(provider string) bool {
	_, err := s.config.State.View().Provider(provider)
	return err == nil
}

// record returns a login that lasts until expiry. Sign-ins share one only if their claims are the same: two tokens with
// one subject, such as those of two CI jobs, must not get each other's rights.
func (s *Service) record(ctx context.Context, p *control.Provider, who person, expiry time.Time) (*control.Login, error) {
	now := s.config.Now().UnixMilli()
	passed := now
	if s.config.Earliest != nil {
		passed = s.config.Earliest().UnixMilli()
	}
	put := control.LoginPut{Revision: p.Revision, NowUnix: passed, Login: control.Login{Key: access.LoginPrefix + rand.Text(), Provider: p.Name,
		Name: who.name, DisplayName: who.displayName, Claims: p.Relevant(who.claims), ExpiryUnix: expiry.Add(loginSlack).UnixMilli()}}
	view := s.config.State.View()
	known, ok := control.FindSignOnUser(view, put.Login.User())
	outdated := ok && passed-known.SeenUnix > loginSlack.Milliseconds() // an access key can make a login last for months
	for _, l := range view.Logins() {
		if l.Provider != p.Name || l.Name != who.name || l.DisplayName != who.displayName || l.ExpiryUnix <= now || !sameClaims(l.Claims, put.Login.Claims) {
			continue
		}
		if current, _ := view.Provider(p.Name); current == p && !outdated && l.ExpiryUnix >= expiry.UnixMilli() {
			return l, nil
		}
		put.Login.Key, put.Extend = l.Key, true
	}
	_, _, err := s.config.State.Propose(ctx, put)
	return &put.Login, err
}

func sameClaims(a, b control.Claims) bool { return maps.EqualFunc(a, b, slices.Equal) }

// call runs an exchange with a provider, within its limits of time and concurrency.
func (s *Service) call(ctx context.Context, p *control.Provider, exchange func(context.Context, *link) error) error {
	l, err := s.link(ctx, p)
	if err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(ctx, callMax)
	defer cancel()
	if !l.calls.enter(ctx) {
		return ais.NounErrorf(ais.Unavailable, NounProvider, "identity provider %q has too many sign-ins in progress", p.Name)
	}
	defer l.calls.leave()
	err = exchange(ctx, l)
	if ais.NounOf(err) != NounProvider {
		return err
	}
	// The caller is anonymous, and the cause names internal addresses and accounts.
	if now := s.config.Now().Unix(); l.loggedUnix.Swap(now) != now {
		s.config.Log.Warn("sign-in failed", "provider", p.Name, "error", err)
	}
	return ais.NounErrorf(ais.Unavailable, NounProvider, "identity provider %q is not available; the node's log has the reason", p.Name)
}

// link returns the connection to a provider as it is defined now.
func (s *Service) link(ctx context.Context, p *control.Provider) (*link, error) {
	secret, err := s.secret(ctx, p)
	if err != nil {
		return nil, err
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	maps.DeleteFunc(s.links, func(name string, _ *link) bool { return !s.Has(name) })
	if l := s.links[p.Name]; l == nil || l.Revision != p.Revision {
		s.links[p.Name] = newLink(p, secret, &s.config)
	}
	return s.links[p.Name], nil
}

func denied(format string, args ...any) error {
	return ais.NounErrorf(ais.Denied, ais.NounUser, format, args...)
}

func invalid(format string, args ...any) error {
	return ais.NounErrorf(ais.Invalid, ais.NounUser, format, args...)
}

func unavailable(step string, err error) error {
	return ais.NounErrorf(ais.Unavailable, NounProvider, "%s: %w", step, err)
}
