package top

import (
	"cmp"
	"hash/maphash"
	"net/netip"
	"slices"
	"sync"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/trace"
)

const (
	// Window is the most that a summary covers.
	Window = intervals * intervalLength
	// Shown is the length of a ranking of the cluster.
	Shown = 10
	// rowsSent is longer, because a name can lead the cluster without leading on each node.
	rowsSent = 3 * Shown

	intervals      = 6
	intervalLength = 10 * time.Second
)

// Tally counts the requests of one node. It is safe for concurrent use.
type Tally struct {
	self    ais.NodeID
	started time.Time
	seed    maphash.Seed

	mu   sync.Mutex
	ring [intervals]*interval // by number; nil until it is needed
}

// NewTally returns an empty tally.
func NewTally(self ais.NodeID, now time.Time) *Tally {
	return &Tally{self: self, started: now, seed: maphash.MakeSeed()}
}

// Add counts a request that has finished.
func (t *Tally) Add(r *trace.Record) {
	number := numberAt(r.Start.Add(r.Duration))
	t.mu.Lock()
	defer t.mu.Unlock()
	v := t.lookup(number)
	if v == nil {
		v = &interval{number: number}
		t.ring[uint64(number)%intervals] = v
	}
	v.add(t.seed, r)
}

func numberAt(now time.Time) int64 { return now.UnixNano() / int64(intervalLength) }

// lookup returns nil for an interval without requests. mu is held.
func (t *Tally) lookup(number int64) *interval {
	v := t.ring[uint64(number)%intervals]
	if v == nil || v.number != number {
		return nil
	}
	return v
}

// Summary ranks the requests of the last minute.
func (t *Tally) Summary(now time.Time) Summary {
	covered := Window - intervalLength + now.Sub(now.Truncate(intervalLength))
	s := Summary{Seconds: min(covered, now.Sub(t.started)).Seconds(), Failures: t.Faults(now).Causes}
	v := new(interval)
	for age := range int64(intervals) {
		if !t.copyInterval(v, numberAt(now)-age) {
			continue
		}
		s.Total.Add(&v.total)
		s.Users = v.users.appendRows(s.Users, userName)
		s.Buckets = v.buckets.appendRows(s.Buckets, func(name string) string { return name })
		s.Clients = v.clients.appendRows(s.Clients, netip.Addr.String)
		s.Peers = v.peers.appendRows(s.Peers, ais.NodeID.String)
		for _, r := range v.slowest {
			if r.Duration > 0 {
				s.Slowest = append(s.Slowest, t.describe(&r))
			}
		}
	}
	s.Users = Busiest(s.Users, rowsSent)
	s.Buckets = Busiest(s.Buckets, rowsSent)
	s.Clients = Busiest(s.Clients, rowsSent)
	s.Peers = Slowest(s.Peers, Shown)
	s.Slowest = Greatest(s.Slowest, Shown, func(r Request) float64 { return r.Seconds })
	return s
}

// copyInterval keeps requests from waiting while names are formatted.
func (t *Tally) copyInterval(to *interval, number int64) bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	v := t.lookup(number)
	if v != nil {
		*to = *v
	}
	return v != nil
}

func userName(user string) string { return cmp.Or(user, "(anonymous)") }

func (t *Tally) describe(r *trace.Record) Request {
	return Request{Time: r.Start.UTC(), Node: t.self.String(), RequestID: string(r.ID[:]), Operation: r.Operation, User: userName(r.User),
		Client: r.Client.String(), Bucket: r.Bucket, Status: r.Status, Bytes: r.ReceivedBytes + r.SentBytes, Seconds: r.Duration.Seconds(),
		WaitedFor: r.WaitedFor()}
}

// Faults counts the requests of the last minute that have failed through the cluster's fault.
type Faults struct {
	Requests, Failed int64
	Ages             []int     // of the intervals with a failure; 0 is the current one
	Causes           []Failure // most common first
}

// Faults is much cheaper than Summary.
func (t *Tally) Faults(now time.Time) (f Faults) {
	var causes []cause
	t.mu.Lock()
	for age := range intervals {
		v := t.lookup(numberAt(now) - int64(age))
		if v == nil {
			continue
		}
		f.Requests += v.total.Requests
		if v.faults > 0 {
			f.Failed += v.faults
			f.Ages = append(f.Ages, age)
			causes = append(causes, v.causes[:]...)
		}
	}
	t.mu.Unlock()
	f.Causes = t.explain(causes)
	return f
}

func (t *Tally) explain(causes []cause) (all []Failure) {
	for _, c := range causes {
		if c.requests == 0 {
			continue
		}
		text := c.class.Explain(cmp.Or(c.node, t.self))
		at := slices.IndexFunc(all, func(f Failure) bool { return f.Cause == text })
		if at < 0 {
			at = len(all)
			all = append(all, Failure{Node: t.self.String(), Cause: text, Example: c.example})
		}
		all[at].Requests += c.requests
	}
	return Greatest(all, Shown, func(f Failure) int64 { return f.Requests })
}
