package trace

import (
	"cmp"
	"errors"
	"net/netip"
	"net/url"
	"strings"
	"time"

	"github.com/ais/ais"
)

// Record describes one request. Its setters do nothing on a nil Record.
type Record struct {
	ID        [16]byte
	Operation string // one of a fixed set
	User      string // "" without valid credentials
	Bucket    string // as addressed: it need not exist
	Client    netip.Addr

	Start                    time.Time
	Duration                 time.Duration
	Status                   int
	ReceivedBytes, SentBytes int64

	Route   Route
	Peer    ais.NodeID // the node that a forwarded request has waited for
	Waits   Waits
	Failure Failure
}

// Route says where a request was last tried.
type Route uint8

// The routes of a request.
const (
	Unhandled Route = iota // it ended before a handler had named it
	Local
	Forwarded
	Routes // their number
)

// Waits are the parts of a request's duration in which no node worked on it.
type Waits struct {
	Client   time.Duration // for the client to send or take bytes
	Share    time.Duration // for its user's share or limit
	Failover time.Duration // for any node to serve its key
}

// ServiceTime returns the duration without the waits.
func (r *Record) ServiceTime() time.Duration {
	return max(0, r.Duration-r.Waits.Client-r.Waits.Share-r.Waits.Failover)
}

// WaitedFor names what the request spent most of its time on.
func (r *Record) WaitedFor() string {
	service := r.ServiceTime()
	longest := max(service, r.Waits.Client, r.Waits.Share, r.Waits.Failover)
	switch {
	case longest == service && r.Peer != 0:
		return "node " + r.Peer.String()
	case longest == service:
		return "storage"
	case longest == r.Waits.Client:
		return "client"
	case longest == r.Waits.Share:
		return "user's share"
	}
	return "failover"
}

// SetUser records the verified sender.
func (r *Record) SetUser(name string) {
	if r != nil {
		r.User = name
	}
}

// SetBucket records the bucket, unless the name is too long to be one.
func (r *Record) SetBucket(name string) {
	if r != nil && len(name) <= ais.BucketMax {
		r.Bucket = name
	}
}

// Forward records that the request was sent to another node.
func (r *Record) Forward(to ais.NodeID) {
	if r != nil {
		r.Route = Forwarded
		r.Peer = to
	}
}

// Hold adds to the time in which no node could serve the request.
func (r *Record) Hold(since time.Time) {
	if r != nil {
		r.Waits.Failover += time.Since(since)
	}
}

// Fail records why an attempt has failed. The last one counts.
func (r *Record) Fail(f Failure) {
	if r != nil {
		r.Failure = f
		r.Peer = cmp.Or(f.Node, r.Peer) // it may have been only asked, before any forwarding
	}
}

// Answer records the status of the reply. Only a server error keeps its cause.
func (r *Record) Answer(status int) {
	const notImplemented = 501
	r.Status = status
	if status < 500 || status == notImplemented {
		r.Failure = Failure{}
	}
}

// Report returns what only the node that has served a forwarded request knows, as the value of a header.
func (r *Record) Report() string {
	return url.QueryEscape(r.Operation) + "," + url.QueryEscape(r.User) + "," + string(r.Failure.Cause) + "," + url.QueryEscape(r.Failure.Detail())
}

// Merge adds the Report of the node that has answered. That of an older release is empty.
func (r *Record) Merge(from ais.NodeID, report string) {
	if r == nil {
		return
	}
	next := func() (field string) {
		field, report, _ = strings.Cut(report, ",")
		field, _ = url.QueryUnescape(field) // a malformed field is empty
		return field
	}
	r.Operation = next()
	r.User = next()
	r.Failure = Failure{}
	if cause := next(); cause != "" {
		r.Failure = Failure{Cause: Cause(cause), Node: from, Err: errors.New(next())}
	}
}
