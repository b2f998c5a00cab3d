package httpserver

import (
	"bytes"

	"github.com/valyala/fasthttp"
)

// secretHeaders carry keys of customers (SSE-C), which must not outlast their request.
var secretHeaders = [...]string{"X-Amz-Server-Side-Encryption-Customer-Key", "X-Amz-Copy-Source-Server-Side-Encryption-Customer-Key"}

// wipeSecrets takes the keys out of a request that has been served, and out of buf, in which its header came: their memory goes to
// other requests.
func wipeSecrets(h *fasthttp.RequestHeader, buf []byte) {
	for name, value := range h.All() {
		if len(name) < len(secretHeaders[0]) || len(value) == 0 || string(name) != secretHeaders[0] && string(name) != secretHeaders[1] {
			continue
		}
		for _, b := range [...][]byte{h.RawHeaders(), buf} {
			for i := bytes.Index(b, value); i >= 0; i = bytes.Index(b, value) {
				clear(b[i : i+len(value)])
			}
		}
		clear(value)
	}
}
