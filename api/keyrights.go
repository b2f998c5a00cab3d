package api

import (
	"net/http"
	"strconv"
	"strings"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/access"
	"github.com/ais/ais/auth"
	"github.com/ais/ais/control"
)

// Users who manage their own keys cannot fill the control state.
const (
	ownKeysMax        = 32
	ownPolicyBytesMax = 4 << 10
)

// keyRights is what the caller of a request may do with access keys.
type keyRights struct {
	controlAsked
	view *control.View
	// owner is the only user whose keys the caller may change. It is "" for an administrator.
	owner string
}

func (h *Handler) keyRightsOf(r *http.Request) (keyRights, error) {
	k := keyRights{controlAsked: askedOf(r), view: h.config.State.View()}
	refusal := k.caller.Admin()
	if refusal == nil {
		return k, nil
	}
	if err := k.caller.AllowOwnKeys(); err != nil {
		return k, err
	}
	u := storedUser(k.view, k.identity.User)
	switch {
	case u == nil: // a key would outlast the identity's removal from its provider
		return k, ais.NounErrorf(ais.Denied, ais.NounKey, "users of an identity provider have no access keys: for temporary credentials, run 'ais login --json' or open My keys in the console")
	case u.Name == access.RootName:
		return k, refusal
	}
	k.owner = u.Name
	return k, nil
}

// allowUser allows changing the keys of a user.
func (k keyRights) allowUser(name string) error {
	switch {
	case name == access.RootName:
		return k.caller.Root()
	case k.owner != "" && k.owner != name:
		return k.caller.Admin()
	}
	return nil
}

// find returns a key that the caller may change. An owner does not learn which other keys exist.
func (k keyRights) find(accessKey string) (*control.Key, error) {
	key, ok := k.view.Key(accessKey)
	switch {
	case k.owner != "" && (!ok || key.Root || key.User != k.owner):
		return nil, ais.NounErrorf(ais.Denied, ais.NounKey, "access key %.128q is not yours", accessKey)
	case !ok:
		return nil, ais.NounErrorf(ais.NotFound, ais.NounKey, "access key %q does not exist", accessKey)
	}
	return key, k.allowUser(keyUser(key))
}

// allowIssue allows making a key usable. An owner's new key must not outlive the credentials that ask for it, so that
// nobody can prolong what was lent or stolen.
func (k keyRights) allowIssue(key *control.Key) error {
	if k.owner == "" {
		return nil
	}
	if k.identity.Kind != auth.Header {
		return ais.NounErrorf(ais.Denied, ais.NounKey, "to create, rotate or enable a key, sign the request with SigV4 in the Authorization header")
	}
	if end := k.caller.Expiry(); !end.IsZero() && (key.ExpiryUnix == 0 || key.ExpiryUnix > end.UnixMilli()) {
		return ais.NounErrorf(ais.Denied, ais.NounKey, "your credentials expire at %s, and the key must not outlive them: give an expiry up to then, or use a permanent key",
			end.UTC().Format(time.RFC3339))
	}
	return nil
}

// checkUnnamed refuses to retire a key by which a bucket policy names its user: a Deny would stop applying.
func (k keyRights) checkUnnamed(key *control.Key) error {
	if key.AccessKey == key.User { // as for the users of MinIO; the name stays
		return nil
	}
	for _, b := range k.view.Buckets() {
		if strings.Contains(b.Properties[access.PolicyProperty], strconv.Quote(key.AccessKey)) {
			return ais.NounErrorf(ais.Precondition, ais.NounKey, "a bucket policy names access key %q: an administrator must remove the key, or have the policy name the user", key.AccessKey)
		}
	}
	return nil
}

// swap returns the command that replaces old, which may be nil. An owner at the limit of keys loses the expired ones.
func (k keyRights) swap(old *control.Key, replacements ...control.Key) control.KeySwap {
	c := control.KeySwap{New: replacements}
	if old != nil {
		c.Old = append(c.Old, *old)
	}
	if k.owner == "" {
		return c
	}
	c.By, c.Max = k.identity.AccessKey, ownKeysMax
	if s := k.identity.Session; s != nil {
		c.By = s.Parent
	}
	if all := control.KeysOf(k.view, k.owner); len(all) >= ownKeysMax && len(c.New) > len(c.Old) {
		for _, key := range all {
			if key != old && keyExpired(key, k.at) && k.checkUnnamed(key) == nil {
				c.Old = append(c.Old, *key)
			}
		}
	}
	return c
}

// setExpiry gives a key an expiry, unless that is nil.
func (k keyRights) setExpiry(key *control.Key, expires *time.Time) error {
	if expires == nil {
		return nil
	}
	if !expires.After(k.at) {
		return ais.NounErrorf(ais.Invalid, ais.NounKey, "expires: %s is in the past", expires.UTC().Format(time.RFC3339))
	}
	key.ExpiryUnix = expires.UnixMilli()
	return nil
}
