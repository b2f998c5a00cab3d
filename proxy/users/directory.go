package users

import (
	"crypto/hmac"
	"crypto/sha256"
	"encoding/base64"
	"fmt"
	"sync"
	"sync/atomic"
	"time"

	"github.com/ais/ais/cmap/clustertime"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/cmap/keyring"
	"github.com/ais/ais/internal/access"
	"github.com/ais/ais/internal/auth"
	"github.com/ais/ais/internal/policy"
	"github.com/ais/ais/internal/seal"
)

// Directory finds users and access keys. It implements auth.Keys and access.Users.
type Directory struct {
	state   control.Proposer
	sealing *keyring.Ring
	current atomic.Pointer[roster]
	logins  atomic.Pointer[signedIn]

	making sync.Mutex // a roster, which opens every key; the requests that need it share one

	// Time is the cluster time. Nil: the machine's.
	Time *clustertime.Clock
}

// New returns the directory of a control state.
func New(state control.Proposer, sealing *keyring.Ring) *Directory {
	return &Directory{state: state, sealing: sealing}
}

// roster is users and keys of one state.
type roster struct {
	keys     []*control.Key // those that it was made of
	users    []*control.User
	groups   []*control.Group
	policies []*control.PolicyDocument
	master   *seal.Key
	secrets  *control.Secrets
	level    uint32

	credentials map[string]auth.Credential
	loginOf     map[string]string         // of the access keys of providers' users
	byName      map[string]*access.User   // by name, canonical id, access key and email address
	parsed      map[string]*policy.Policy // by document; the next roster takes over those that it needs
}

// same reports whether two slices are one: the state makes a new one for each change.
func same[T any](a, b []T) bool { return len(a) == len(b) && (len(a) == 0 || &a[0] == &b[0]) }

func (d *Directory) roster() *roster {
	if r := d.current.Load(); r.isOf(d.state.View(), d.sealing.Opened()) {
		return r
	}
	d.making.Lock()
	defer d.making.Unlock()
	v, master := d.state.View(), d.sealing.Opened()
	r := d.current.Load()
	if !r.isOf(v, master) {
		r = newRoster(v, master, r)
		d.current.Store(r)
	}
	return r
}

// isOf reports whether a roster, which may be nil, is that of a state.
func (r *roster) isOf(v *control.View, master *seal.Key) bool {
	return r != nil && r.master == master && r.secrets == v.Secrets() && r.level == v.Level() &&
		same(r.keys, v.Keys()) && same(r.users, v.Users()) && same(r.groups, v.Groups()) && same(r.policies, v.PolicyDocuments())
}

// Secret implements auth.Keys.
func (d *Directory) Secret(accessKey string) (auth.Credential, bool) {
	r := d.roster()
	c, ok := r.credentials[accessKey]
	if login := r.loginOf[accessKey]; ok && login != "" {
		c.User, ok = d.withLogin(login, c.User)
	}
	if !ok || c.User.Disabled || !c.User.Limit.Expiry.IsZero() && c.User.Limit.Expired(d.Time.Now()) {
		return auth.Credential{}, false
	}
	return c, true
}

// User implements access.Users.
func (d *Directory) User(name string) (*access.User, bool) {
	if u, ok := d.roster().byName[name]; ok {
		return u, true
	}
	if access.IsLogin(name) {
		return d.Login(name)
	}
	if access.IsExternal(name) {
		return d.external(name)
	}
	c, ok := d.Secret(name)
	return c.User, ok
}

// newRoster parses only the policies that the previous roster, which may be nil, does not have.
func newRoster(v *control.View, master *seal.Key, previous *roster) *roster {
	r := &roster{keys: v.Keys(), users: v.Users(), groups: v.Groups(), policies: v.PolicyDocuments(), master: master, secrets: v.Secrets(),
		level: v.Level(), credentials: map[string]auth.Credential{}, loginOf: map[string]string{}, byName: map[string]*access.User{}, parsed: map[string]*policy.Policy{}}
	parse := func(document string) *policy.Policy {
		p, ok := r.parsed[document]
		if !ok && previous != nil {
			p, ok = previous.parsed[document]
		}
		if !ok {
			// What an older ais took and this one does not says nothing. It was checked before it was kept.
			p, _ = policy.Parse([]byte(document))
		}
		r.parsed[document] = p
		return p
	}
	users := map[string]*access.User{access.RootName: attach(v, control.RootUser(v), parse)}
	for _, u := range v.Users() {
		users[u.Name] = attach(v, u, parse)
	}
	for _, k := range v.Keys() {
		u := users[k.User]
		if k.Root {
			u = users[access.RootName]
		}
		if k.Login != "" {
			u = new(access.User) // see withLogin
			r.loginOf[k.AccessKey] = k.Login
		}
		secret, ok := k.Secret, true
		if k.Sealed != nil {
			secret, ok = keyring.OpenSecret(master, k)
		}
		var limit access.KeyLimit
		if k.Policy != "" {
			limit.Policy = parse(k.Policy)
			ok = ok && limit.Policy != nil
		}
		if k.ExpiryUnix != 0 {
			limit.Expiry = time.UnixMilli(k.ExpiryUnix)
		}
		if u != nil && k.Login == "" {
			r.byName[k.AccessKey] = u
			u.Aliases = append(u.Aliases, k.AccessKey)
		}
		if u == nil || k.Disabled || control.KeySuspended(v, k) || !ok {
			continue
		}
		if limit != (access.KeyLimit{}) {
			if u.KeyLimits == nil {
				u.KeyLimits = map[string]access.KeyLimit{}
			}
			u.KeyLimits[k.AccessKey] = limit
		}
		if u.KeyFingerprints == nil {
			u.KeyFingerprints = map[string]string{}
		}
		u.KeyFingerprints[k.AccessKey] = r.fingerprint(k, secret)
		u.AccessKeys = append(u.AccessKeys, k.AccessKey)
		r.credentials[k.AccessKey] = auth.Credential{AccessKey: k.AccessKey, Secret: secret, Root: k.Root, User: u}
	}
	for key, c := range r.credentials { // the users are complete only now
		c.User = c.User.Using(key)
		r.credentials[key] = c
	}
	// A name counts before an access key, should one user's be another's.
	for _, u := range users {
		if u.Email != "" {
			r.byName[u.Email] = u
		}
	}
	for _, u := range users {
		r.byName[u.Name] = u
	}
	for _, u := range users {
		r.byName[u.ID] = u
	}
	return r
}

// fingerprint covers what a key keeps for life. It is keyed, so that whoever sees it in a job cannot test guesses of the secret.
func (r *roster) fingerprint(k *control.Key, secret string) string {
	if r.secrets == nil { // the cluster is being founded, and serves nobody
		return ""
	}
	mac := hmac.New(sha256.New, r.secrets.TicketKey)
	text := fmt.Appendf(nil, "ais key fingerprint, version 1\n%q %q %d %q", k.AccessKey, k.User, k.CreatedUnix, secret)
	mac.Write(text)
	return base64.RawURLEncoding.EncodeToString(mac.Sum(nil)[:12])
}

// Policy returns a named policy, or "".
func (d *Directory) Policy(name string) string { return d.state.View().NamedPolicy(name) }
