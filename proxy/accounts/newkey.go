package accounts

import (
	"crypto/rand"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/internal/access"
)

// madeKey is a new access key: as the state keeps it, and its secret.
type madeKey struct {
	sealed control.Key
	secret string
}

// newKey makes an access key of a user. It generates the key and its secret unless they are given.
func (s *Service) newKey(call *Call, user, accessKey, secret string) (madeKey, error) {
	if (accessKey == "") != (secret == "") {
		return madeKey{}, ais.NounErrorf(ais.Invalid, ais.NounKey, "give both access_key and secret_key, or neither")
	}
	key, err := control.NewKey(rand.Reader, call.At.UnixMilli())
	if err != nil {
		return madeKey{}, err
	}
	if accessKey != "" {
		key.AccessKey, key.Secret = accessKey, secret
	}
	if err := control.CheckNewKey(key.AccessKey, key.Secret); err != nil {
		return madeKey{}, err
	}
	if _, ok := s.config.State.View().Key(key.AccessKey); ok {
		return madeKey{}, ais.NounErrorf(ais.Exists, ais.NounKey, "access key %q exists", key.AccessKey)
	}
	if err := allowNames(call.Caller, s.config.Users, key.AccessKey); err != nil {
		return madeKey{}, err
	}
	made := madeKey{sealed: *key, secret: key.Secret}
	made.sealed.User, made.sealed.Secret = user, ""
	made.sealed.Sealed, err = s.config.Secrets.SealSecret(call.Context, key.AccessKey, key.Secret)
	return made, err
}

// makeKey is newKey for any user, also root.
func (s *Service) makeKey(call *Call, user, accessKey, secret string) (madeKey, error) {
	key, err := s.newKey(call, user, accessKey, secret)
	if user == access.RootName {
		key.sealed.User, key.sealed.Root = "", true
	}
	return key, err
}
