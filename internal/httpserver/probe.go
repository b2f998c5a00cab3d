package httpserver

import (
	"bytes"

	"github.com/valyala/fasthttp"
)

// IsLivenessPath reports whether a path is that of a probe which asks only whether the process runs.
func IsLivenessPath(path string) bool { return path == "/_healthz" || path == "/minio/health/live" }

// IsProbePath reports whether a path is that of any health probe.
func IsProbePath(path []byte) bool {
	switch string(path) {
	case "/_readyz", "/minio/health/ready", "/minio/health/cluster", "/minio/health/cluster/read", "/v1/health":
		return true
	}
	return IsLivenessPath(string(path))
}

// isProbe reports whether a request is exempt from the limits on requests and connections: a supervisor restarts a
// server whose probes fail, however well it is serving. The same paths can name objects, which are not exempt.
func (s *Server) isProbe(ctx *fasthttp.RequestCtx, f *framing) bool {
	path, query := splitTarget(f.target)
	if !IsProbePath(path) || !ctx.IsGet() && !ctx.IsHead() || f.size != 0 {
		return false
	}
	header := &ctx.Request.Header
	signed := len(header.Peek("Authorization")) > 0 || bytes.Contains(query, []byte("Signature="))
	inBucket := signed && bytes.HasPrefix(path, []byte("/minio/"))
	return !inBucket && !s.isBucketHost(header.Host())
}

// beginsWithProbe waits for the first bytes of a connection, and leaves them to be read.
func (c *conn) beginsWithProbe() bool {
	if c.firstBytes() != nil {
		return false
	}
	_, rest, _ := bytes.Cut((*c.buf)[c.r:c.w], []byte(" "))
	target, _, _ := bytes.Cut(rest, []byte(" "))
	path, _ := splitTarget(target)
	return IsProbePath(path)
}
