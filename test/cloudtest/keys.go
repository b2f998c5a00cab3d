package cloudtest

import (
	"crypto/rand"
	"encoding/base64"
	"fmt"
	"net/http"
	"regexp"
	"strings"
	"sync"
	"time"

	"github.com/aws/aws-sdk-go-v2/aws"
	v4 "github.com/aws/aws-sdk-go-v2/aws/signer/v4"
)

// Role is the only role, and SessionLife the life of its keys.
const (
	Role        = "arn:aws:iam::123456789012:role/ais"
	SessionLife = time.Hour
)

var authorization = regexp.MustCompile(`^AWS4-HMAC-SHA256 Credential=([^/]+)/\d+/([^/]+)/s3/aws4_request, ?SignedHeaders=([^,]+), ?Signature=(\w+)$`)

// keys knows the credentials of a Cloud, and is its STS.
type keys struct {
	mu        sync.Mutex
	known     map[string]aws.Credentials // by access key; CanExpire marks those that have expired
	identity  string                     // the only token that it exchanges
	exchanges int
}

func newKeys() *keys {
	return &keys{known: map[string]aws.Credentials{AccessKey: {AccessKeyID: AccessKey, SecretAccessKey: SecretKey}}}
}

// NewSession returns temporary keys.
func (c *Cloud) NewSession() aws.Credentials { return c.keys.newSession() }

func (k *keys) newSession() aws.Credentials {
	session := aws.Credentials{AccessKeyID: rand.Text(), SecretAccessKey: rand.Text(), SessionToken: strings.Repeat(rand.Text()+"+/", 200)}
	k.mu.Lock()
	defer k.mu.Unlock()
	k.known[session.AccessKeyID] = session
	return session
}

// ExpireSessions ends all temporary keys.
func (c *Cloud) ExpireSessions() {
	c.keys.mu.Lock()
	defer c.keys.mu.Unlock()
	for name, session := range c.keys.known {
		session.CanExpire = session.SessionToken != ""
		c.keys.known[name] = session
	}
}

// RevokeSessions forgets all temporary keys.
func (c *Cloud) RevokeSessions() {
	c.keys.mu.Lock()
	defer c.keys.mu.Unlock()
	for name, session := range c.keys.known {
		if session.SessionToken != "" {
			delete(c.keys.known, name)
		}
	}
}

// NewIdentity returns a token that the STS exchanges from now on, instead of earlier ones.
func (c *Cloud) NewIdentity() string {
	c.keys.mu.Lock()
	defer c.keys.mu.Unlock()
	c.keys.identity = base64.RawURLEncoding.EncodeToString([]byte(`{"alg":"RS256"}`)) + ".e30." + rand.Text()
	return c.keys.identity
}

// Exchanges returns how many requests the STS has got.
func (c *Cloud) Exchanges() int {
	c.keys.mu.Lock()
	defer c.keys.mu.Unlock()
	return c.keys.exchanges
}

func (k *keys) exchange(w http.ResponseWriter, r *http.Request) {
	k.mu.Lock()
	k.exchanges++
	identity := k.identity
	k.mu.Unlock()
	if r.PostFormValue("Action") != "AssumeRoleWithWebIdentity" || r.PostFormValue("RoleArn") != Role || r.PostFormValue("RoleSessionName") == "" ||
		r.PostFormValue("WebIdentityToken") != identity {
		http.Error(w, "<ErrorResponse><Error><Code>InvalidIdentityToken</Code><Message>Not this one.</Message></Error></ErrorResponse>", http.StatusBadRequest)
		return
	}
	session := k.newSession()
	_, _ = fmt.Fprintf(w, `<AssumeRoleWithWebIdentityResponse xmlns="https://sts.amazonaws.com/doc/2011-06-15/"><AssumeRoleWithWebIdentityResult><Credentials>`+
		`<AccessKeyId>%s</AccessKeyId><SecretAccessKey>%s</SecretAccessKey><SessionToken>%s</SessionToken><Expiration>%s</Expiration>`+
		`</Credentials></AssumeRoleWithWebIdentityResult></AssumeRoleWithWebIdentityResponse>`,
		session.AccessKeyID, session.SecretAccessKey, session.SessionToken, time.Now().Add(SessionLife).UTC().Format(time.RFC3339)) // the client may be gone
}

// verify signs the request again, with the headers that it has signed and all that S3 requires to be.
func (k *keys) verify(r *http.Request) *refusal {
	fields := authorization.FindStringSubmatch(r.Header.Get("Authorization"))
	date, err := time.Parse("20060102T150405Z", r.Header.Get("X-Amz-Date"))
	if fields == nil || err != nil {
		return refuse(http.StatusBadRequest, "InvalidArgument", "The signature is malformed.")
	}
	k.mu.Lock()
	credentials, known := k.known[fields[1]]
	k.mu.Unlock()
	switch {
	case !known, r.Header.Get("X-Amz-Security-Token") != credentials.SessionToken:
		return refuse(http.StatusForbidden, "InvalidAccessKeyId", "There is no such key.")
	case credentials.CanExpire:
		return refuse(http.StatusBadRequest, "ExpiredToken", "The token has expired.")
	}
	address, signed := *r.URL, ";"+fields[3]+";"
	again := &http.Request{Method: r.Method, URL: &address, Host: r.Host, Header: http.Header{}}
	for name, values := range r.Header {
		if strings.HasPrefix(name, "X-Amz-") || strings.Contains(signed, ";"+strings.ToLower(name)+";") && name != "Content-Length" {
			again.Header[name] = values
		}
	}
	if strings.Contains(signed, ";content-length;") {
		again.ContentLength = r.ContentLength
	}
	signer := v4.NewSigner(func(o *v4.SignerOptions) { o.DisableURIPathEscaping = true })
	err = signer.SignHTTP(r.Context(), credentials, again, r.Header.Get("X-Amz-Content-Sha256"), "s3", fields[2], date)
	if err != nil || !strings.HasSuffix(again.Header.Get("Authorization"), "Signature="+fields[4]) {
		return refuse(http.StatusForbidden, "SignatureDoesNotMatch", "The signature is wrong.")
	}
	return nil
}
