package auth

import (
	"encoding/base64"
	"io"
	"time"
)

const (
	sessionBearerMark    = "ais2."
	sessionBearerPurpose = "bearer token of a session, version 1" // a session token, which URLs reveal, is no bearer token
)

// NewSessionBearer makes a bearer token for an identity with temporary credentials. It has their parent and their
// policy, and does not outlast them.
func NewSessionBearer(clusterKey []byte, random io.Reader, id Identity, expiry time.Time) (string, error) {
	s := id.Session
	c := claims{AccessKey: id.AccessKey, Parent: s.Parent, ParentFingerprint: id.User.KeyFingerprint(s.Parent),
		Expiry: min(expiry.Unix(), s.ExpiryUnix), Name: s.Name, Policy: s.Document}
	sealed, err := c.seal(clusterKey, random, sessionBearerPurpose)
	if err != nil {
		return "", err
	}
	return sessionBearerMark + base64.RawURLEncoding.EncodeToString(sealed), nil
}

// sessionBearer verifies what follows sessionBearerMark.
func (v *Verifier) sessionBearer(token []byte, now time.Time) (Identity, error) {
	s := v.openSession(token, base64.RawURLEncoding, sessionBearerPurpose)
	if s == nil {
		return Identity{}, refuse(InvalidToken, "the bearer token is malformed, or belongs to another cluster")
	}
	cred, err := v.sessionCredential(s, now)
	if err != nil {
		return Identity{}, err
	}
	return Identity{Kind: Bearer, AccessKey: cred.AccessKey, Root: cred.Root, User: cred.User, Session: &s.shown}, nil
}
