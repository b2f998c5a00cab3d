package client

const administerHeader = "X-Ais-Administer"

// Administering returns a client that reads and changes the settings of buckets whatever their bucket policies say, as
// far as the caller's role allows. It gains no access to objects. It shares the connections of c.
func Administering(c *Client) *Client {
	return &Client{endpoint: c.endpoint, http: c.http, signer: c.signer, now: c.now, warnings: c.warnings, token: c.token, bearer: c.bearer,
		s3: s3Signing{credential: c.s3.credential}, administers: true}
}
