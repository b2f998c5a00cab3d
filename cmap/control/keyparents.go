package control

import (
	"slices"

	"github.com/ais/ais"
)

// KeyAncestors returns the key with which a key was created, the parent of that one, and so on.
func KeyAncestors(v *View, k *Key) (ancestors []*Key) {
	for {
		parent, ok := v.Key(k.Parent)
		if !ok || slices.Contains(ancestors, parent) {
			return ancestors
		}
		ancestors = append(ancestors, parent)
		k = parent
	}
}

// KeySuspended reports whether a key is out of use because one of its ancestors is disabled.
func KeySuspended(v *View, k *Key) bool {
	return slices.ContainsFunc(KeyAncestors(v, k), func(a *Key) bool { return a.Disabled && !a.Superseded })
}

// hasLineage reports whether a key has a field that needs version 4 of KeyPut.
func hasLineage(k Key) bool {
	return k.Parent != "" || k.Login != "" || k.Superseded || len(k.Replaces) > 0
}

// anchorKey checks that the user or the login of a key exists. It makes a login last as long as the key.
func anchorKey(next *View, k *Key) error {
	if k.Login == "" {
		if _, ok := next.User(k.User); !ok && k.User != "" {
			return notThere("user", k.User)
		}
		return nil
	}
	l, ok := FindLogin(next, k.Login)
	if !ok || l.User() != k.User {
		return ais.NounErrorf(ais.Denied, ais.NounKey, "the sign-in of user %q has been revoked", k.User)
	}
	if l.ExpiryUnix < k.ExpiryUnix {
		extended := *l
		extended.ExpiryUnix = k.ExpiryUnix
		next.logins = placed(next.logins, &extended, loginKey)
	}
	return nil
}

// dropOrphans removes the keys whose parent or login is gone, and then theirs.
func dropOrphans(next *View) {
	orphan := func(k *Key) bool {
		if !hasLineage(*k) {
			return false
		}
		_, hasParent := next.Key(k.Parent)
		_, hasLogin := FindLogin(next, k.Login)
		return k.Parent != "" && !hasParent || k.Login != "" && !hasLogin
	}
	for slices.ContainsFunc(next.keys, orphan) {
		next.keys = without(next.keys, orphan)
	}
}
