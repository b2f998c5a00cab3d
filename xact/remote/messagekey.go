package remote

import (
	"crypto/hmac"
	"crypto/rand"
	"crypto/sha256"

	"github.com/ais/ais/internal/seal"
)

// MessageKey returns the key with which two clusters that both know these credentials encrypt their messages.
func (k Keys) MessageKey() *seal.Key {
	mac := hmac.New(sha256.New, []byte(k.Secret))
	mac.Write([]byte("ais message key\n" + k.Access))
	key, err := seal.New(mac.Sum(nil))
	if err != nil {
		panic(err) // a SHA-256 has the size of a key
	}
	return key
}

// MessageKey is Keys.MessageKey for the credentials of the remote. Without a secret key of its own, it is a key that
// no other cluster has.
func (c *Client) MessageKey() *seal.Key {
	keys := c.sessions.fixed
	if keys.Secret == "" {
		keys.Secret = rand.Text()
	}
	return keys.MessageKey()
}
