package httpserver

import (
	"net"
	"time"

	"github.com/valyala/fasthttp"
)

// Observation follows one request for Config.Observe. Both methods are called once, by the connection's goroutine.
type Observation interface {
	// Answered is called when the reply is decided and before it is sent.
	Answered(ctx *fasthttp.RequestCtx)
	// Finished is called when the reply has been sent or the connection has ended.
	Finished(receivedBytes, sentBytes int64)
}

// TrustedProxy returns the address of the trusted proxy that a request came through, or nil.
func TrustedProxy(ctx *fasthttp.RequestCtx) net.IP {
	if c, ok := ctx.Conn().(*conn); ok && c.request.origin.proxied {
		return c.Conn.RemoteAddr().(*net.TCPAddr).IP // only a TCP peer can be trusted
	}
	return nil
}

// Totals sums the requests that have finished since the server started.
type Totals struct {
	Requests, ClientErrors, ServerErrors uint64
	ReceivedBytes, SentBytes             uint64
	Seconds                              float64
	// Latency[i] counts the requests that took at most LatencyBound(i) and more than the bound before. The last has no bound.
	Latency [durationBuckets + 1]uint64
}

// LatencyBound returns the upper bound of a bucket of Totals.Latency.
func LatencyBound(i int) time.Duration { return time.Microsecond << (i + durationLeast) }

// Totals sums the operations for which counted returns true.
func (s *Server) Totals(counted func(operation string) bool) Totals {
	var sum requestSum
	for d := range doors {
		for name, routes := range *s.metrics.operations[d].Load() {
			if !counted(name) {
				continue
			}
			for route := range routes {
				sum.add(&routes[route])
			}
		}
	}
	return sum.Totals
}
