package control

import (
	"reflect"
	"slices"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/policy"
)

// KindKeySwap is the kind of KeySwap.
const KindKeySwap Kind = "key.swap"

// KeySwap replaces some access keys by others, all or none. Unlike KeyPut, it cannot undo a concurrent revocation.
type KeySwap struct {
	By  string `json:"by,omitempty"`  // the access key that asks, which must still be enabled
	Old []Key  `json:"old,omitempty"` // must be unchanged, and are removed unless New has their names
	New []Key  `json:"new,omitempty"` // must have the names of Old, or unused ones
	// Max, if not 0, is how many keys the user of a new key may have afterwards.
	Max int `json:"max,omitempty"`
}

// Kind implements Command.
func (KeySwap) Kind() Kind { return KindKeySwap }

func (c KeySwap) check() error {
	for _, k := range c.New {
		if err := (KeyPut{Key: k}).check(); err != nil {
			return err
		}
	}
	return nil
}

func (c KeySwap) apply(next *View, at ais.ControlIndex) (Result, error) {
	if by, ok := next.Key(c.By); c.By != "" && (!ok || by.Disabled) {
		return Result{}, ais.NounErrorf(ais.Denied, ais.NounKey, "access key %q has been revoked", c.By)
	}
	for _, seen := range c.Old {
		if k, ok := next.Key(seen.AccessKey); !ok || !reflect.DeepEqual(*k, seen) {
			return Result{}, ais.NounErrorf(ais.Precondition, ais.NounKey, "access key %q was changed by another request", seen.AccessKey)
		}
	}
	trial := *next
	var added []Key
	for _, k := range c.New {
		if !hasKey(c.Old, k.AccessKey) {
			if _, ok := trial.Key(k.AccessKey); ok {
				return Result{}, ais.NounErrorf(ais.Exists, ais.NounKey, "access key %q exists", k.AccessKey)
			}
			added = append(added, k)
		}
		if _, err := (KeyPut{Key: k}).apply(&trial, at); err != nil {
			return Result{}, err
		}
	}
	for _, k := range c.Old {
		if hasKey(c.New, k.AccessKey) {
			continue
		}
		if _, err := (KeyDelete{AccessKey: k.AccessKey}).apply(&trial, at); err != nil {
			return Result{}, err
		}
	}
	for _, k := range added {
		if c.Max > 0 && len(trial.keys) > len(next.keys) && len(KeysOf(&trial, k.User)) > c.Max {
			return Result{}, ais.NounErrorf(ais.Precondition, ais.NounKey, "user %q has reached the limit of %d access keys: remove one first", k.User, c.Max)
		}
	}
	next.keys = trial.keys
	next.logins = trial.logins
	return Result{}, nil
}

func hasKey(keys []Key, accessKey string) bool {
	return slices.ContainsFunc(keys, func(k Key) bool { return k.AccessKey == accessKey })
}

// KeysOf returns the access keys of a user other than root.
func KeysOf(v *View, user string) []*Key {
	return without(v.keys, func(k *Key) bool { return k.Root || k.User != user })
}

// limited reports whether the key has a field that needs version 3 of KeyPut.
func (k *Key) limited() bool { return k.ExpiryUnix != 0 || k.Policy != "" || k.DisabledByOwner }

func (k *Key) checkLimits() error {
	if k.Root && k.limited() {
		return ais.NounErrorf(ais.Invalid, ais.NounKey, "a root key takes no expiry or policy: create a user with the policy admin, and limit its keys")
	}
	if k.Login != "" && k.ExpiryUnix == 0 {
		return ais.NounErrorf(ais.Invalid, ais.NounKey, "the access key of an identity provider's user needs an expiry")
	}
	if k.Policy == "" {
		return nil
	}
	_, err := policy.Parse([]byte(k.Policy))
	return err
}
