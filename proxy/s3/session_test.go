package s3

import (
	"crypto/rand"
	"encoding/xml"
	"net/url"
	"testing"
	"time"

	"github.com/ais/ais/internal/auth"
)

func TestAssumeRole(t *testing.T) {
	w := newTown(t, func(c *setup) {
		c.Sessions = func(r auth.SessionRequest) (auth.SessionCredential, error) {
			return auth.NewSession([]byte("0123456789abcdef0123456789abcdef"), rand.Reader, r)
		}
	})
	w.tell(`
		alice PUT /alices = 200
		alice PUT /alices/cat <<meow = 200
		nobody POST / <<Action=GetCallerIdentity = 403 AccessDenied
		alice POST / <<Action=Dance = 400 InvalidRequest
		alice POST / <<Action=AssumeRole = 200
		alice POST / <<Action=AssumeRole&RoleSessionName=x = 400 InvalidArgument
		alice POST / <<Action=AssumeRole&RoleSessionName=job&DurationSeconds=1 = 400 InvalidArgument
		alice POST / <<Action=AssumeRole&RoleSessionName=job&Policy=x = 400 MalformedPolicy
		alice POST /?Action=AssumeRole&RoleSessionName=job = 200
		alice POST /?Action=AssumeRole&RoleSessionName=job <<Action=AssumeRole&RoleSessionName=job = 200
		alice POST /?Action=AssumeRole&RoleSessionName=job <<Action=AssumeRole&RoleSessionName=other = 400 InvalidArgument
		alice POST /?Action=AssumeRole&RoleSessionName=job&Policy=x = 400 MalformedPolicy
		alice POST /?Action=AssumeRole&RoleSessionName=job&SerialNumber=1 = 501 NotImplemented
		nobody POST /?Action=GetCallerIdentity = 403 AccessDenied
	`)
	w.people["alice"].KeyFingerprints = map[string]string{"alice": "first"}
	form := url.Values{"Action": {"AssumeRole"}, "RoleSessionName": {"job"}, "RoleArn": {"arn:aws:iam::000000000000:role/any"},
		"Policy": {`{"Statement":{"Effect":"Allow","Action":"s3:GetObject","Resource":"*"}}`}}
	got := w.as("alice", "POST", "/", form.Encode())
	var made struct {
		Arn         string `xml:"AssumeRoleResult>AssumedRoleUser>Arn"`
		AccessKeyID string `xml:"AssumeRoleResult>Credentials>AccessKeyId"`
		Secret      string `xml:"AssumeRoleResult>Credentials>SecretAccessKey"`
		Token       string `xml:"AssumeRoleResult>Credentials>SessionToken"`
	}
	if err := xml.Unmarshal([]byte(got.body), &made); err != nil || made.Arn != "arn:aws:sts::000000000000:assumed-role/alice/job" || made.Token == "" {
		t.Fatalf("AssumeRole: %d %s, %v", got.status, got.body, err)
	}
	signer := auth.NewSigner(auth.Credential{AccessKey: made.AccessKeyID, Secret: made.Secret}, "us-east-1")
	for _, c := range []struct {
		method, target, body string
		want                 int
	}{
		{"GET", "/alices/cat", "", 200},
		{"PUT", "/alices/cat", "hiss", 403},
		{"GET", "/alices", "", 403},
		{"POST", "/", form.Encode(), 403}, // a session makes no sessions
		{"POST", "/", "Action=GetCallerIdentity", 200},
	} {
		r := w.request(c.method, c.target, c.body, "X-Amz-Security-Token", made.Token)
		if err := signer.SignHTTP(r, "", time.Now()); err != nil {
			t.Fatal(err)
		}
		if got := w.send(r); got.status != c.want {
			t.Errorf("%s %s in the session: got %d %s, want %d", c.method, c.target, got.status, got.body, c.want)
		}
	}
	w.people["alice"].KeyFingerprints = map[string]string{"alice": "second"}
	r := w.request("GET", "/alices/cat", "", "X-Amz-Security-Token", made.Token)
	if err := signer.SignHTTP(r, "", time.Now()); err != nil {
		t.Fatal(err)
	}
	if got := w.send(r); got.code() != "InvalidToken" {
		t.Errorf("after its key was replaced: got %d %s, want InvalidToken", got.status, got.body)
	}
}
