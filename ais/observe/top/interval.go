package top

import (
	"hash/maphash"
	"net/netip"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/trace"
)

// causesMax bounds the causes that an interval names. It counts the failures of all.
const causesMax = 32

// interval has the requests that have ended within intervalLength.
type interval struct {
	number int64 // since 1970
	total  Counts

	users, buckets table[string]
	clients        table[netip.Addr]
	peers          table[ais.NodeID]
	slowest        [Shown]trace.Record // slowest first; free ones have no duration

	faults int64
	causes [causesMax]cause // free ones are last, and have no requests
}

type cause struct {
	class    trace.Cause
	node     ais.NodeID
	requests int64
	example  string
}

func (v *interval) add(seed maphash.Seed, r *trace.Record) {
	c := Counts{Requests: 1, ReceivedBytes: r.ReceivedBytes, SentBytes: r.SentBytes, Time: r.Duration}
	if r.Status >= 400 {
		c.Errors = 1
	}
	v.total.Add(&c)
	v.users.add(seed, r.User, &c)
	v.clients.add(seed, r.Client, &c)
	if r.Bucket != "" {
		v.buckets.add(seed, r.Bucket, &c)
	}
	v.addIfSlow(r)

	c.Errors = 0
	if r.Failure.Cause.IsFault() {
		c.Errors = 1
		v.addFault(r.Failure)
	}
	if r.Peer != 0 {
		c.Time = r.ServiceTime() + r.Waits.Failover
		v.peers.add(seed, r.Peer, &c)
	}
}

func (v *interval) addIfSlow(r *trace.Record) {
	at := len(v.slowest)
	for at > 0 && r.Duration > v.slowest[at-1].Duration {
		at--
	}
	if at < len(v.slowest) {
		copy(v.slowest[at+1:], v.slowest[at:])
		v.slowest[at] = *r
	}
}

func (v *interval) addFault(f trace.Failure) {
	v.faults++
	for i := range v.causes {
		c := &v.causes[i]
		if c.requests == 0 {
			*c = cause{class: f.Cause, node: f.Node, example: f.Detail()}
		}
		if c.class == f.Cause && c.node == f.Node {
			c.requests++
			return
		}
	}
}
