package batch

import (
	"context"
	"sync/atomic"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap/nodestate"
	"github.com/ais/ais/internal/bufpool"
	"github.com/ais/ais/internal/rpc"
	"github.com/ais/ais/proxy/gate"
	"github.com/ais/ais/proxy/member"
)

// Values of item.Status. One that a node does not know counts as statusFailed.
const (
	statusFailed   = 0 // a single read finds out why
	statusRead     = 1
	statusLarge    = 2 // it would not fit in any reply
	statusNoObject = 3
	statusNoMember = 4
	statusAway     = 5 // this node cannot serve the key now
)

func (it *item) missing() bool { return it.Status == statusNoObject || it.Status == statusNoMember }

// missingStatus returns statusFailed unless err says that an object or a member does not exist.
func missingStatus(err error) uint8 {
	if ais.IsKind(err, ais.NotFound) {
		switch ais.NounOf(err) {
		case ais.NounObject, ais.NounMarker:
			return statusNoObject
		case member.Noun:
			return statusNoMember
		}
	}
	return statusFailed
}

// readCall is a call, not a stream, because a stream costs a TLS handshake, which is more than a small batch does.
var readCall = rpc.Method[request, pooledReply]{Path: "/batch/read", Rule: rpc.Rule{MaxBytes: 2 << 20, InFlight: 128, ReuseReplies: true}}

// pooledReply is a reply whose content lies in a buffer from bufpool.
type pooledReply struct {
	reply
	buffer []byte
}

// MarshalMsg encodes the reply into another pooled buffer, and releases it.
func (r *pooledReply) MarshalMsg([]byte) ([]byte, error) {
	defer r.release()
	return r.reply.MarshalMsg(bufpool.Get(r.Msgsize())[:0])
}

// UnmarshalMsg takes over b.
func (r *pooledReply) UnmarshalMsg(b []byte) ([]byte, error) {
	r.buffer = b
	return r.reply.UnmarshalMsg(b)
}

// Write appends content.
func (r *pooledReply) Write(p []byte) (int, error) {
	r.Data = append(r.Data, p...)
	return len(p), nil
}

func (r *pooledReply) release() {
	if r.buffer != nil {
		bufpool.Put(r.buffer)
	}
	*r = pooledReply{}
}

// Service is a node's part in the batches of its cluster. It is safe for concurrent use.
type Service struct {
	state   *nodestate.State
	own     gate.Opener
	network rpc.Caller
	members atomic.Pointer[member.Reader]

	sessions sessions

	entries         *prometheus.CounterVec
	grouped, single prometheus.Counter
}

// NewService returns a service. own opens the keys that this node serves, and fails with StaleMap for others.
func NewService(state *nodestate.State, own gate.Opener, network rpc.Caller) *Service {
	entries := prometheus.NewCounterVec(prometheus.CounterOpts{Name: "ais_batch_entries_total",
		Help: "Entries of the batches that clients sent to this node: read together with others (grouped), or on their own (single) because of their size or a failure."}, []string{"read"})
	return &Service{state: state, own: own, network: network, entries: entries, grouped: entries.WithLabelValues("grouped"), single: entries.WithLabelValues("single")}
}

// Metrics returns the service's counters.
func (s *Service) Metrics() prometheus.Collector { return s.entries }

// SetMembers says how to decrypt objects and extract members. Until it is called, the service refuses other nodes.
func (s *Service) SetMembers(r member.Reader) { s.members.Store(&r) }

// Run closes the shards that lanes hold on this node when ctx ends.
func (s *Service) Run(ctx context.Context) error {
	<-ctx.Done()
	s.sessions.stop()
	return nil
}

// Route returns the call that a target serves.
func (s *Service) Route() rpc.Route { return readCall.Handle(s.serve) }
