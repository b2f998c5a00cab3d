package httpserver

import (
	"bytes"

	"github.com/valyala/fasthttp"
)

// headerSent carries a header line, as name:value, that fasthttp or forwarding would not reproduce byte for byte.
// Package auth verifies signatures against it, on this node or on the one that the request is forwarded to.
const headerSent = "Ais-Sent"

// fragileHeaders are the headers that are parsed and written anew.
var fragileHeaders = [...]string{"connection", "content-length", "content-type", "cookie", "expect", "trailer", "transfer-encoding", "user-agent"}

// keepSent replaces any headerSent of the client with the fragile headers that its signature may name.
func keepSent(h *fasthttp.RequestHeader) {
	h.Del(headerSent)
	for _, fragile := range fragileHeaders {
		if !bytes.Contains(h.Peek("Authorization"), []byte(fragile)) && !bytes.Contains(h.RequestURI(), []byte(fragile)) {
			continue
		}
		for line, rest, ok := cutLine(h.RawHeaders()); ok; line, rest, ok = cutLine(rest) {
			if name, value, _ := bytes.Cut(line, []byte(":")); isName(name, fragile) {
				h.Add(headerSent, fragile+":"+string(trimBlank(value)))
			}
		}
	}
}
