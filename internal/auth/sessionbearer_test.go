package auth

import (
	"crypto/rand"
	"encoding/base64"
	"testing"
	"time"
)

type singleKey struct{ Credential }

func (k *singleKey) Secret(name string) (Credential, bool) {
	return k.Credential, name == k.AccessKey
}

func TestBearerTokenIsNoStrongerThanItsSession(t *testing.T) {
	config := Default()
	config.ClusterKey = make([]byte, 32)
	parent := &singleKey{Credential{AccessKey: "ROOT", Root: true}}
	v, err := NewVerifier(config, parent)
	if err != nil {
		t.Fatal(err)
	}
	now, end := time.Unix(100, 0), time.Unix(200, 0)
	limited := &Session{Parent: "ROOT", ExpiryUnix: end.Unix(), Document: `{"Statement":{"Effect":"Allow","Action":"s3:GetObject","Resource":"*"}}`}
	token, err := NewSessionBearer(config.ClusterKey, rand.Reader, Identity{AccessKey: "ASIA", Session: limited}, end.Add(time.Hour))
	if err != nil {
		t.Fatal(err)
	}
	if id, err := v.VerifyToken([]byte(token), now); err != nil || id.Root || id.Session.Policy == nil {
		t.Errorf("got %+v, %v, want the session's policy", id, err)
	}
	if _, err := v.VerifyToken([]byte(token), end); err == nil {
		t.Error("the token outlasts its session")
	}
	sealed, err := (&claims{Parent: "ROOT", Expiry: end.Unix()}).seal(config.ClusterKey, rand.Reader, sessionPurpose)
	if err != nil {
		t.Fatal(err)
	}
	if _, err := v.VerifyToken(base64.RawURLEncoding.AppendEncode([]byte(sessionBearerMark), sealed), now); err == nil {
		t.Error("a session token works without its secret")
	}
	parent.AccessKey = "OTHER"
	if _, err := v.VerifyToken([]byte(token), now); err == nil {
		t.Error("the token outlasts its parent")
	}
}
