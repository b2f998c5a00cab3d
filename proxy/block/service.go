package block

import (
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"log/slog"
	"net"
	"strings"
	"sync"
	"time"

	"github.com/ais/ais"
	api "github.com/ais/ais/api/client"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/cmap/nodestate"
	"github.com/ais/ais/internal/rpc"
	"github.com/ais/ais/internal/seal"
	"github.com/ais/ais/internal/transport"
	"github.com/ais/ais/proxy/block/chunk"
	"github.com/ais/ais/proxy/block/iscsi"
)

// listAbove is the number of chunks that take about as long to visit as one listing on a single node.
const listAbove = 16

// Config is what a Service is made of.
type Config struct {
	State   *nodestate.State
	Network rpc.RoomCaller
	Epoch   func() ais.Epoch
	Store   chunk.Store
	// List and CatchUp are those of chunk.Listing.
	List    func(context.Context, *ais.ListRequest) (*ais.ListPage, error)
	CatchUp func() error
	// TookOver reports whether this node's target serves all its slots under a map.
	TookOver func(ais.MapVersion) bool
	// Key returns the cluster's sealing key.
	Key func(context.Context) (*seal.Key, error)
	// Report tells the primary about a target that does not answer. It must not block.
	Report func(ais.NodeID)
	Log    *slog.Logger
	// Portal, if set, replaces the address of this node's portal in discovery and device URLs.
	Portal string
}

// Listener is an open port with the address at which initiators reach it. The zero value is none.
type Listener struct {
	net.Listener
	Advertised string
}

// Service is one node's part in serving block devices.
type Service struct {
	// Chunks is for jobs.
	Chunks *chunk.Client

	config         Config
	portal, access *iscsi.Server
	metrics        *metrics

	mu      sync.Mutex
	exports map[ais.BucketID]*export

	// These belong to follow.
	surveys sync.WaitGroup
	last    *control.View
	before  map[ais.BucketID]ais.MapVersion // a map that is older than a device
}

// New returns a service. It starts nothing.
func New(c Config) *Service {
	s := &Service{config: c, exports: map[ais.BucketID]*export{}, before: map[ais.BucketID]ais.MapVersion{},
		Chunks: &chunk.Client{State: c.State, Network: c.Network, Home: chunk.NewHome(c.State, c.Store, c.TookOver), Report: c.Report,
			Listing: chunk.Listing{List: c.List, CatchUp: c.CatchUp, Above: listAbove}}}
	s.metrics = newMetrics(s)
	server := func(serves bool) *iscsi.Server {
		return iscsi.NewServer(iscsi.Config{Directory: directory{s, serves}, Log: c.Log, Observer: s.metrics,
			Portal: func() string { return cmp.Or(c.State.View().Config().Get(control.BlockPortal).Text(), c.Portal) }})
	}
	s.portal, s.access = server(false), server(true)
	return s
}

// Serve adds the routes that other nodes call.
func (s *Service) Serve(m *transport.Mux) {
	s.Chunks.Home.Serve(m)
	s.config.State.Handle(m, statusCall.Handle(s.serveStatus))
}

// Run serves the listeners until ctx ends, and closes them.
func (s *Service) Run(ctx context.Context, portal, access Listener) error {
	ctx, stop := context.WithCancel(ctx)
	defer stop()
	var running sync.WaitGroup
	var errs [2]error
	if portal.Listener != nil {
		running.Go(func() { errs[0] = s.portal.Serve(ctx, portal.Listener); stop() })
	}
	if access.Listener != nil {
		running.Go(func() { errs[1] = s.access.Serve(ctx, access.Listener); stop() })
	}
	running.Go(func() { s.propose(ctx, cmp.Or(s.config.Portal, portal.Advertised), access.Advertised) })
	s.follow(ctx)
	s.surveys.Wait()
	running.Wait()
	return errors.Join(errs[:]...)
}

// Seal returns the CHAP secret of a device as the control state keeps it.
func (s *Service) Seal(ctx context.Context, serial, secret string) ([]byte, error) {
	key, err := s.config.Key(ctx)
	if err != nil {
		return nil, err
	}
	return key.Seal(rand.Reader, secretPurpose(serial), []byte(secret))
}

func (s *Service) secret(ctx context.Context, d *control.Device) (string, error) {
	key, err := s.config.Key(ctx)
	if err != nil {
		return "", ais.Errorf(ais.Unavailable, "open the sealing key: %w", err)
	}
	secret, err := key.Open(secretPurpose(d.Serial), d.Access.Sealed)
	if err != nil {
		return "", ais.Errorf(ais.Unavailable, "open the CHAP secret of device %q: %w", d.Name, err)
	}
	return string(secret), nil
}

func secretPurpose(serial string) string { return "device " + serial }

var statusCall = rpc.Method[statusRequest, status]{Path: "/block/status"}

// statusMax is how long an owner has to answer.
const statusMax = 2 * time.Second

// Sessions asks the owner of a device for its sessions. The owner first applies the device's record, so after an answer
// its requests carry at least the record's token. A device without a live owner has no sessions.
func (s *Service) Sessions(ctx context.Context, d *control.Device) ([]api.DeviceSession, error) {
	if _, ok := s.config.State.View().OwnerOf(d); !ok {
		return nil, nil
	}
	answer, err := s.askOwner(ctx, d, true)
	sessions := make([]api.DeviceSession, len(answer.Sessions))
	for i, one := range answer.Sessions {
		sessions[i] = api.DeviceSession{Target: one.Target, Initiator: one.Initiator, Remote: one.Remote, Since: time.UnixMilli(one.Since).UTC()}
	}
	return sessions, err
}

func (s *Service) askOwner(ctx context.Context, d *control.Device, sessions bool) (status, error) {
	ctx, cancel := context.WithTimeout(ctx, statusMax)
	defer cancel()
	q := statusRequest{Device: uint64(d.ID), Index: uint64(max(d.Token, d.Revision)), Sessions: sessions}
	if d.Owner.Node == s.config.State.Self() {
		return s.serveStatus(ctx, d.Owner.Node, q)
	}
	return statusCall.Call(ctx, s.config.Network, d.Owner.Node, q)
}

func (s *Service) serveStatus(ctx context.Context, _ ais.NodeID, q statusRequest) (status, error) {
	if err := s.config.State.Reach(ctx, ais.ControlIndex(q.Index)); err != nil {
		return status{}, ais.Errorf(ais.Unavailable, "node %s has not applied control index %d: %w", s.config.State.Self(), q.Index, err)
	}
	d, err := s.config.State.View().DeviceByID(ais.BucketID(q.Device))
	if err != nil {
		return status{}, err
	}
	answer := status{Serving: s.unit(d, nil) != nil}
	if q.Sessions {
		for _, one := range s.access.Sessions() {
			if strings.HasPrefix(one.Target, d.Target(nil)) {
				answer.Sessions = append(answer.Sessions, session{Target: one.Target, Initiator: one.Initiator, Remote: one.Remote, Since: one.Since.UnixMilli()})
			}
		}
	}
	return answer, nil
}
