package proxy

import "strings"

// headerUnpack marks the upload of a tar file whose members the home stores before it answers.
const headerUnpack = "X-Amz-Meta-Snowball-Auto-Extract"

// storedKey returns the key that an S3 request means, which decides its home.
func (g *Gateway) storedKey(bucket, key string) string {
	if g.config.StoredKey == nil || !strings.HasPrefix(key, "/") {
		return key
	}
	return g.config.StoredKey(bucket, key)
}
