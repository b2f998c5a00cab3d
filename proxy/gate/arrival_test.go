package gate

import (
	"crypto/rand"
	"testing"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/access"
	"github.com/ais/ais/internal/auth"
	"github.com/ais/ais/internal/seal"
	"github.com/ais/ais/internal/sse"
)

func TestPolicySeesTheEncryptionOfAnArrivingVersion(t *testing.T) {
	g, users := newJobGate()
	b := &ais.Bucket{ID: 1, Name: "orders", Properties: map[string]string{access.PolicyProperty: `{"Statement":{"Effect":"Deny","Principal":"*",
		"Action":"s3:PutObject","Resource":"arn:aws:s3:::orders/*","Condition":{"StringNotEquals":{"s3:x-amz-server-side-encryption":"AES256"}}}}`}}
	by, err := seal.New(make([]byte, 32))
	if err != nil {
		t.Fatal(err)
	}
	for method, want := range map[sse.Method]bool{sse.None: false, sse.Cluster: true, sse.Named: false, sse.Customer: false} {
		var a ais.Attributes
		if method != sse.None {
			if _, a.Encryption, err = sse.New(rand.Reader, by, sse.Envelope{Method: method}); err != nil {
				t.Fatal(err)
			}
		}
		c := Arrivals{g.NewCaller()}
		c.Reset(t.Context(), auth.Identity{Kind: auth.Header, User: users[access.RootName]}, Recorded{}, time.Now())
		if err := c.AllowVersion(b, "key", &a); (err == nil) != want {
			t.Errorf("method %d: got %v, want allowed: %t", method, err, want)
		}
	}
}

func TestOnlyRootVouchesForAnArrival(t *testing.T) {
	g, users := newJobGate()
	b := &ais.Bucket{ID: 1, Name: "orders", Properties: map[string]string{
		access.PolicyProperty: `{"Statement":{"Effect":"Deny","Principal":"*","Action":"s3:*","Resource":"arn:aws:s3:::orders/*"}}`}}
	for name, u := range users {
		for _, vouches := range []bool{false, true} {
			c := Arrivals{g.NewCaller()}
			c.Reset(t.Context(), auth.Identity{Kind: auth.Header, User: u}, Recorded{}, time.Now())
			if vouches {
				c.Vouch()
			}
			if err := c.AllowDelete(b, "key", nil); (err == nil) != (vouches && name == access.RootName) {
				t.Errorf("%s, vouching %t: got %v", name, vouches, err)
			}
		}
	}
}
