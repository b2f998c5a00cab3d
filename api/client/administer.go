package client

import "github.com/ais/ais/internal/auth"

const administerHeader = "X-Ais-Administer"

// Administering returns a client that reads and changes the settings of buckets whatever their bucket policies say, as
// far as the caller's role allows. It gains no access to objects. It shares the connections of c.
func Administering(c *Client) *Client {
	other := c.derive()
	other.administers = true
	return other
}

// derive returns a client with the settings and the connections of c.
func (c *Client) derive() *Client {
	c.s3.mu.Lock()
	defer c.s3.mu.Unlock()
	return &Client{endpoint: c.endpoint, http: c.http, signer: c.signer, now: c.now, warnings: c.warnings, onRoom: c.onRoom, token: c.token, bearer: c.bearer,
		s3: s3Signing{credential: c.s3.credential, signer: c.s3.signer}, administers: c.administers, ifMatch: c.ifMatch}
}

// WithKey returns a client that signs with another access key, and shares the connections of c.
func WithKey(c *Client, accessKey, secret string) *Client {
	credential := auth.Credential{AccessKey: accessKey, Secret: secret}
	return &Client{endpoint: c.endpoint, http: c.http, now: c.now, warnings: c.warnings,
		signer: auth.NewSigner(credential, c.signer.Region()), s3: s3Signing{credential: credential}}
}
