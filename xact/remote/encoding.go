package remote

import (
	"net/http"
	"strings"
)

// fetchStored sends the read of an object, and returns the reply that has its bytes as they are stored.
//
// Google Cloud Storage and Cloudflare R2 decompress an object with Content-Encoding: gzip unless the request accepts gzip.
// A reverse proxy may compress any object if it does. So only a second request accepts gzip, after a reply that looks
// decompressed. Its reply is taken if it has a length, which a body that is compressed on the way lacks.
func (c *Client) fetchStored(out *http.Request) (*http.Response, error) {
	plain, err := c.transport.RoundTrip(out)
	if err != nil || !looksDecompressed(plain) {
		return plain, err
	}
	again := out.Clone(out.Context())
	again.Header.Set("Accept-Encoding", "gzip") // unsigned, because Google rewrites it
	compressed, err := c.transport.RoundTrip(again)
	if err == nil && compressed.StatusCode/100 == 2 && compressed.ContentLength < 0 {
		_ = compressed.Body.Close() // nothing was read
		return plain, nil
	}
	_ = plain.Body.Close() // nothing was read
	return compressed, err
}

func looksDecompressed(reply *http.Response) bool {
	h := reply.Header
	if reply.StatusCode/100 != 2 || h.Get("Content-Encoding") != "" {
		return false
	}
	return reply.ContentLength < 0 || strings.HasPrefix(h.Get("ETag"), "W/") || h.Get("X-Goog-Stored-Content-Encoding") == "gzip"
}
