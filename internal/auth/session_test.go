package auth

import (
	"bytes"
	"crypto/rand"
	"encoding/base64"
	"net/http"
	"testing"
	"time"
)

func TestSession(t *testing.T) {
	now := time.Unix(1_800_000_000, 0)
	clusterKey := bytes.Repeat([]byte{7}, 32)
	config := Default()
	config.ClusterKey = clusterKey
	ring := keyring{"PARENT": {AccessKey: "PARENT", Secret: "parent-secret", Root: true}}
	v, err := NewVerifier(config, ring)
	if err != nil {
		t.Fatal(err)
	}
	made := func(document string) SessionCredential {
		s, err := NewSession(clusterKey, rand.Reader, SessionRequest{Parent: "PARENT", Name: "job", Policy: document, Expiry: now.Add(time.Hour)})
		if err != nil {
			t.Fatal(err)
		}
		return s
	}
	all, some := made(""), made(`{"Statement":{"Effect":"Allow","Action":"s3:GetObject","Resource":"*"}}`)
	ask := func(s SessionCredential, token string, at time.Time, presigned bool) (Identity, error) {
		r := newHTTP(t, http.MethodGet, "http://h/bucket/key", nil)
		var err error
		signer := NewSigner(Credential{AccessKey: s.AccessKey, Secret: s.Secret}, config.Region)
		if presigned {
			q := r.URL.Query()
			q.Set(querySecurityToken, token)
			r.URL.RawQuery = q.Encode()
			err = signer.PresignHTTP(r, time.Hour, at)
		} else {
			r.Header.Set("X-Amz-Security-Token", token)
			err = signer.SignHTTP(r, "", at)
		}
		if err != nil {
			t.Fatal(err)
		}
		asked, _ := onWire(t, r, at, true)
		id, _, err := v.Authenticate(asked)
		return id, err
	}
	for range 2 { // the second time from what was kept of the first
		for _, presigned := range []bool{false, true} {
			if id, err := ask(all, all.Token, now, presigned); err != nil || !id.Root || id.Session == nil || id.Session.Name != "job" {
				t.Errorf("a session, presigned %v: got %+v, %v", presigned, id, err)
			}
			if id, err := ask(some, some.Token, now, presigned); err != nil || id.Root || id.Session == nil || id.Session.Policy == nil {
				t.Errorf("a session with a policy, presigned %v: got %+v, %v, want it not to be root", presigned, id, err)
			}
		}
	}
	broken, err := base64.StdEncoding.DecodeString(all.Token)
	if err != nil {
		t.Fatal(err)
	}
	broken[20] ^= 1
	for what, c := range map[string]struct {
		token string
		at    time.Time
		want  Reason
	}{
		"another's token":  {some.Token, now, InvalidToken},
		"a changed token":  {base64.StdEncoding.EncodeToString(broken), now, InvalidToken},
		"an expired token": {all.Token, now.Add(time.Hour), ExpiredToken},
		"what is no token": {"token", now, InvalidToken},
	} {
		if id, err := ask(all, c.token, c.at, false); ReasonOf(err) != c.want {
			t.Errorf("%s: got %+v, %v, want %v", what, id, err, c.want)
		}
	}
	delete(ring, "PARENT")
	if _, err := ask(all, all.Token, now, false); ReasonOf(err) != InvalidToken {
		t.Errorf("a session whose key is gone: got %v, want %v", err, InvalidToken)
	}
}
