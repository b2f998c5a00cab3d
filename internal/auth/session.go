package auth

import (
	"encoding/base64"
	"encoding/json"
	"io"
	"time"

	"github.com/ais/ais/internal/access"
	"github.com/ais/ais/internal/policy"
	"github.com/ais/ais/internal/seal"
)

const (
	sessionPurpose = "session token, version 1" // separates this use of the cluster's key from tickets
	sessionPrefix  = "ASIA"                     // what tools take for temporary credentials
	sessionMax     = 16 << 10                   // bytes of a session token
)

// SessionRequest is what temporary credentials are made of.
type SessionRequest struct {
	Parent string    // the access key that asks for them; without it they end, too
	Name   string    // shown in the ARN
	Policy string    // the most that they allow, as a document; "" is all that the parent allows
	Expiry time.Time // in whole seconds
	// ParentFingerprint, from access.User.KeyFingerprint, ends them when another key gets the name Parent.
	ParentFingerprint string
}

// SessionCredential is temporary credentials: a request is signed by key and secret, and carries the token.
type SessionCredential struct {
	AccessKey, Secret, Token string
}

// Logins is the optional part of Keys that knows the users of identity providers. The parent of their temporary
// credentials is the key of a login, which has no secret and can sign nothing.
type Logins interface {
	Login(key string) (*access.User, bool)
}

// claims is what a session token holds, sealed by the key that all nodes share: any of them reads it, and none keeps a
// table.
type claims struct {
	AccessKey string `json:"k"`
	Secret    string `json:"s"`
	Parent    string `json:"p"`
	Expiry    int64  `json:"e"` // Unix seconds
	Name      string `json:"n,omitempty"`
	Policy    string `json:"d,omitempty"`

	ParentFingerprint string `json:"f,omitempty"`
}

// session is a token that was opened.
type session struct {
	token string
	claims
	shown Session
}

// NewSession makes temporary credentials. The policy must be one that package policy reads.
func NewSession(clusterKey []byte, random io.Reader, r SessionRequest) (SessionCredential, error) {
	var drawn [10 + 30]byte
	if _, err := io.ReadFull(random, drawn[:]); err != nil {
		return SessionCredential{}, refuse(AccessDenied, "generate temporary credentials: %v", err)
	}
	const letters = "ABCDEFGHIJKLMNOPQRSTUVWXYZ234567"
	name := []byte(sessionPrefix)
	for i := range 16 { // 80 random bits, five in a letter
		at := i * 5
		bits := uint16(drawn[at/8]) << 8
		if at/8+1 < 10 {
			bits |= uint16(drawn[at/8+1])
		}
		name = append(name, letters[bits>>(11-at%8)&31])
	}
	c := claims{AccessKey: string(name), Secret: base64.RawURLEncoding.EncodeToString(drawn[10:]),
		Parent: r.Parent, ParentFingerprint: r.ParentFingerprint, Expiry: r.Expiry.Unix(), Name: r.Name, Policy: r.Policy}
	sealed, err := c.seal(clusterKey, random, sessionPurpose)
	if err != nil {
		return SessionCredential{}, err
	}
	return SessionCredential{c.AccessKey, c.Secret, base64.StdEncoding.EncodeToString(sealed)}, nil
}

func (c *claims) seal(clusterKey []byte, random io.Reader, purpose string) ([]byte, error) {
	text, err := json.Marshal(c)
	if err != nil {
		return nil, refuse(AccessDenied, "make a session token: %v", err)
	}
	key, err := seal.New(clusterKey)
	if err != nil {
		return nil, err
	}
	return key.Seal(random, purpose, text)
}

// openSession returns nil for a token that this cluster has not sealed for the purpose.
func (v *Verifier) openSession(token []byte, encoding *base64.Encoding, purpose string) *session {
	if len(v.config.ClusterKey) == 0 || len(token) > sessionMax {
		return nil
	}
	sealed, err := encoding.DecodeString(string(token))
	if err != nil {
		return nil
	}
	key, err := seal.New(v.config.ClusterKey)
	if err != nil {
		return nil
	}
	text, err := key.Open(purpose, sealed)
	if err != nil {
		return nil
	}
	s := &session{token: string(token)}
	if json.Unmarshal(text, &s.claims) != nil {
		return nil
	}
	s.shown = Session{Name: s.Name, Parent: s.Parent, ExpiryUnix: s.Expiry, Document: s.Policy}
	if s.Policy != "" {
		if s.shown.Policy, err = policy.Parse([]byte(s.Policy)); err != nil {
			return nil // an older ais took what this one does not
		}
	}
	return s
}

// credential finds the secret that a request was signed with, and whose it is. cached is the key that the same credential
// was verified with before, or nil.
func (v *Verifier) credential(accessKey string, token []byte, cached *signingKey, now time.Time) (Credential, *session, error) {
	if token == nil {
		cred, ok := v.keys.Secret(accessKey)
		if !ok {
			return cred, nil, refuseWith(UnknownAccessKey, []string{"AWSAccessKeyId", accessKey}, "access key %.128q does not exist or is disabled or expired", accessKey)
		}
		return cred, nil, nil
	}
	var s *session
	if cached != nil && cached.session != nil && cached.session.token == string(token) {
		s = cached.session
	} else {
		s = v.openSession(token, base64.StdEncoding, sessionPurpose)
	}
	if s == nil || s.AccessKey != accessKey {
		return Credential{}, nil, refuse(InvalidToken, "the session token belongs to another cluster or another access key")
	}
	cred, err := v.sessionCredential(s, now)
	return cred, s, err
}

// sessionCredential gives a session the user of its parent, as long as both last.
func (v *Verifier) sessionCredential(s *session, now time.Time) (Credential, error) {
	if now.Unix() >= s.Expiry {
		return Credential{}, refuse(ExpiredToken, "the session token has expired")
	}
	parent, ok := v.keys.Secret(s.Parent)
	if logins, known := v.keys.(Logins); known && access.IsLogin(s.Parent) {
		if parent.User, ok = logins.Login(s.Parent); !ok {
			return Credential{}, refuse(InvalidToken, "the session token has been revoked: sign in again")
		}
	}
	if !ok || parent.User.KeyReplaced(s.Parent, s.ParentFingerprint) {
		return Credential{}, refuse(InvalidToken, "the access key of the session token no longer exists")
	}
	return Credential{AccessKey: s.AccessKey, Secret: s.Secret, User: parent.User, Root: parent.Root && s.shown.Policy == nil}, nil
}
