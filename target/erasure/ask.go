package erasure

import (
	"context"
	"fmt"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap/nodenet"
	"github.com/ais/ais/internal/bufpool"
	"github.com/ais/ais/internal/disk/disktime"
	"github.com/ais/ais/internal/rpc"
	"github.com/ais/ais/internal/transport"
	"github.com/ais/ais/target/compress"
)

// compressing implements rpc.Caller for Sets.routes. A call to this node does not use the network.
type compressing struct{ *Sets }

func (s compressing) Call(ctx context.Context, to ais.NodeID, route string, request []byte) ([]byte, error) {
	if to == s.opt.Self {
		return rpc.Local(ctx, s.routes, to, route, request)
	}
	address, err := s.address(to)
	if err != nil {
		return nil, err
	}
	reply, err := compress.Call(ctx, request, spanMost, func(request []byte) ([]byte, error) {
		return s.opt.Network.Call(ctx, address, route, request)
	})
	if err != nil {
		return nil, fmt.Errorf("node %v: %s: %w", to, route, err)
	}
	return reply, nil
}

func (s *Sets) address(to ais.NodeID) (transport.Address, error) {
	host, ok := s.opt.Find(to)
	if !ok {
		return transport.Address{}, ais.NounErrorf(ais.Unavailable, ais.NounNode, "the address of node %v is not known", to)
	}
	return transport.Address{Node: to, Host: host}, nil
}

// askSpan asks a node for a range of size bytes.
func askSpan[Q any](ctx context.Context, s *Sets, to ais.NodeID, m rpc.Method[Q, []byte], q Q, size int) ([]byte, error) {
	reply, err := m.Call(ctx, compressing{s}, to, q)
	if err == nil && len(reply) != size {
		err = ais.Errorf(ais.Unavailable, "node %v: %s: %d bytes, want %d", to, m.Path, len(reply), size)
	}
	return reply, err
}

// askPatience is how long a node may take to say what it has.
const askPatience = 5 * time.Second

// ask asks a node about sets.
func ask[R any](ctx context.Context, s *Sets, to ais.NodeID, m rpc.Method[question, R], sets []ais.SetID) (R, error) {
	ctx, cancel := context.WithTimeout(ctx, askPatience)
	defer cancel()
	return m.Call(ctx, compressing{s}, to, question{version: s.opt.Map().Version(), sets: sets})
}

// have asks a node what it has of sets.
func (s *Sets) have(ctx context.Context, to ais.NodeID, sets []ais.SetID) ([]had, error) {
	reply, err := ask(ctx, s, to, haveCall, sets)
	if err != nil {
		return nil, err
	}
	return readHad(reply, len(sets))
}

// Bounds of what is served at once; one more is refused as Unavailable.
const (
	readsMost    = 1024
	writesMost   = 256
	arrivalsMost = 256
)

// Serve puts the routes into a mux. admit refuses who is not of the cluster any more.
func (s *Sets) Serve(m *transport.Mux, admit func(transport.Peer) error) {
	nodenet.Serve(m, admit, s.routes...)
	nodenet.Serve(m, admit, disksCall.Handle(s.serveDisks), arrangedCall.Handle(s.serveArranged), totalsCall.Handle(s.serveTotals))
	nodenet.Serve(m, admit, provedCall.Handle(s.proofs.serve))
	write := func(ctx context.Context, from transport.Peer, st transport.Stream) error {
		if err := admit(from); err != nil {
			return err
		}
		return s.serveWrites(ctx, st, func() error { return admit(from) })
	}
	m.HandleStream(routeWrite, transport.Rule{Roles: coders, InFlight: writesMost}, write)
	m.HandleStream(routeArrive, transport.Rule{Roles: ais.RoleTarget, InFlight: arrivalsMost}, write)
}

func (s *Sets) serveRead(_ context.Context, _ ais.NodeID, q shardRead) ([]byte, error) {
	p := bufpool.Get(q.size)
	return p, s.readHere(q.class, q.volume, room{p}, q.off, q.raw)
}

// readHere reads a shard that lies here, wherever.
func (s *Sets) readHere(class disktime.Class, v ais.VolumeID, into room, off int64, raw bool) error {
	if !s.Arranged() && s.readUnlisted(class, v, into, off, raw) {
		return nil
	}
	shelf, ok := s.shelfOf(v)
	if err := s.opened(); !ok && err != nil {
		return err
	}
	if !ok {
		return ais.Errorf(ais.NotFound, "shard %s is not on this node", v)
	}
	if raw && s.opt.Slow != nil && s.opt.Slow(shelf.Mountpath) {
		return ais.Errorf(ais.Unavailable, "shard %s is on a slow disk", v)
	}
	known := shelf.Folder.Damaged(v)
	err := shelf.Folder.ReadAs(class, v, into, off, !raw || known)
	if err != nil && shelf.Folder.Damaged(v) {
		if !known {
			s.log.Warn("a shard is damaged", "shard", v, "mountpath", shelf.Mountpath, "err", err)
		}
		s.hurtSet(v)
	}
	return err
}

func (s *Sets) servePlanned(_ context.Context, _ ais.NodeID, q span) ([]byte, error) {
	if s.opt.Home == nil {
		return nil, ais.Errorf(ais.NotFound, "no coded set is planned on this node")
	}
	p := make([]byte, q.size)
	set, i := q.volume.Shard()
	return p, s.opt.Home.ReadPlanned(set, i, p, q.off)
}

func (s *Sets) serveHave(_ context.Context, _ ais.NodeID, q question) ([]byte, error) {
	if err := s.opened(); err != nil {
		return nil, err
	}
	return appendHad(nil, s.having(q.sets)), nil
}

// having is what this node has of sets. Marks are looked at before files are: who removes a shard marks it before, until it is gone.
func (s *Sets) having(sets []ais.SetID) []had {
	all := make([]had, len(sets))
	leaving := s.marked(sets)
	shelves := *s.shelves.Load()
	for at, set := range sets {
		var intact []uint32
		intact, all[at].damaged = s.held(shelves, set)
		for _, shards := range intact {
			all[at].whole |= shards
		}
		all[at].staying = all[at].whole &^ leaving[at]
	}
	return all
}

// marked is which shards of some sets are marked as leaving, a bit for each.
func (s *Sets) marked(sets []ais.SetID) []uint32 {
	all := make([]uint32, len(sets))
	s.mu.Lock()
	defer s.mu.Unlock()
	if len(s.leaving) == 0 {
		return all
	}
	for at, set := range sets {
		for i := range ais.ShardsMax {
			if _, leaving := s.leaving[set.Volume(i)]; leaving {
				all[at] |= 1 << i
			}
		}
	}
	return all
}

func (s *Sets) serveRefers(_ context.Context, _ ais.NodeID, q question) ([]byte, error) {
	if mine := s.opt.Map().Version(); mine < q.version {
		return nil, ais.Errorf(ais.StaleMap, "this node has not applied map version %d yet", q.version)
	}
	reply := make([]byte, len(q.sets))
	if s.opt.Home == nil {
		return reply, nil
	}
	for i, set := range q.sets { // before the stores, which take over from a writer
		if s.Pins.Pinned(set) {
			reply[i] = 1
		}
	}
	for i, needed := range s.opt.Home.Refers(q.sets) {
		if needed {
			reply[i] = 1
		}
	}
	return reply, nil
}

func (s *Sets) serveHurt(_ context.Context, _ ais.NodeID, q question) (rpc.None, error) {
	for _, set := range q.sets {
		s.hurtSet(set.Volume(0))
	}
	return rpc.None{}, nil
}
