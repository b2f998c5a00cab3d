package httpserver

import (
	"net/netip"
	"time"

	"github.com/valyala/fasthttp"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/trace"
)

// Config is the limits of the public port. Every limit has a named reaction. Health probes pass Connections, Requests, Admit and Share.
type Config struct {
	// Domains are those under which virtual-host requests come ("s3.example.com"): a request whose
	// Host is <bucket>.<one of them> is always S3. None: only path style is known.
	Domains []string
	// CurrentDomains replaces Domains if it is set. It is called for every request whose path is below /v1 or that of a probe.
	CurrentDomains func() []string
	// TrustedProxies returns the peers whose forwarding headers count. It is called for every request. Nil: none.
	TrustedProxies func() []netip.Prefix
	// Observe is called for every request whose header can be parsed, before its handler; api tells REST from S3. It
	// returns nil for a request that it does not follow. Nil: none is followed.
	Observe func(ctx *fasthttp.RequestCtx, api bool) Observation
	// Describe completes the record of a request that no handler has named, before its reply is sent. May be nil.
	Describe func(ctx *fasthttp.RequestCtx, api bool)
	// Finished is called with the record of every request, once its reply has been sent. It must not keep it. May be nil.
	Finished func(*trace.Record)
	// Admit is called for every request within the limit of Requests, with the number in flight. False means 503. May be nil.
	Admit func(inFlight int64) bool
	// Share is called for every admitted request, with the number of open connections, and may wait. An error means 503.
	// It and the Turn may be nil.
	Share func(ctx *fasthttp.RequestCtx, api bool, connections int) (Turn, error)
	// Now gives the time for Began. Nil: the machine's.
	Now func() time.Time
	// KeepAlive is called for every S3 request, and returns nil unless the request may take long. May be nil.
	KeepAlive func(*fasthttp.RequestCtx) *KeepAlive
	// KeepAliveAPI is the same for every request below /v1. May be nil.
	KeepAliveAPI func(*fasthttp.RequestCtx) *KeepAlive

	Connections   int           // open connections; one more gets 503 and is closed
	Requests      int           // requests in flight; one more gets 503
	HeaderBytes   int           // bytes of one request header; more: 431
	HeaderTimeout time.Duration // from the first byte of a header to its last; longer: 408
	IdleTimeout   time.Duration // from a reply to the next request; longer: closed
	BodyTimeout   time.Duration // between two bytes of a request body; longer: the body ends with an error
	WriteTimeout  time.Duration // between two bytes that the client accepts; longer: the connection is cut
	DrainTimeout  time.Duration // what requests in flight get at shutdown; then they are cut
}

// Default is what a node runs with unless told otherwise.
func Default() Config {
	return Config{
		Connections:   20_000,
		Requests:      4096,
		HeaderBytes:   32 << 10,
		HeaderTimeout: 30 * time.Second,
		IdleTimeout:   2 * time.Minute,
		BodyTimeout:   time.Minute,
		WriteTimeout:  time.Minute,
		DrainTimeout:  30 * time.Second,
	}
}

// Validate reports the first value that cannot work; its kind is Invalid.
func (c *Config) Validate() error {
	for _, v := range []struct {
		name     string
		n, least int64
	}{
		{"connections", int64(c.Connections), 1},
		{"requests", int64(c.Requests), 1},
		{"header bytes", int64(c.HeaderBytes), 1 << 10},
		{"header timeout", int64(c.HeaderTimeout), int64(time.Millisecond)},
		{"idle timeout", int64(c.IdleTimeout), int64(time.Millisecond)},
		{"body timeout", int64(c.BodyTimeout), int64(time.Millisecond)},
		{"write timeout", int64(c.WriteTimeout), int64(time.Millisecond)},
		{"drain timeout", int64(c.DrainTimeout), 0},
	} {
		if v.n < v.least {
			return ais.NounErrorf(ais.Invalid, ais.NounConfig, "front: %s %d: at least %d", v.name, v.n, v.least)
		}
	}
	if c.HeaderBytes > headerMost {
		return ais.NounErrorf(ais.Invalid, ais.NounConfig, "front: header bytes %d: at most %d", c.HeaderBytes, headerMost)
	}
	return nil
}

// headerMost bounds the buffers that hold a whole header.
const headerMost = 1 << 20
