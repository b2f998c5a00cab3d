package membership

import (
	"context"
	"errors"
	"log/slog"
	"testing"
	"testing/synctest"

	"github.com/ais/ais"
	"github.com/ais/ais/ais/nodedir"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/cmap/nodenet"
	"github.com/ais/ais/cmap/raftlog"
	"github.com/ais/ais/internal/rpc"
	"github.com/ais/ais/target/restorecheck"
	"github.com/ais/ais/test/nodetest"
)

func TestOnlyACurrentPeerProvesRemoval(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		c := nodetest.New(t, 3)
		current, stale, leaseless := c.Nodes[0], c.Nodes[1], c.Nodes[2]
		stale.Lag(true)
		leaseless.Expire()
		self := c.Join(4, control.Level)
		ping := rpc.Method[rpc.None, rpc.None]{Path: "/ping"}
		for _, n := range c.Nodes {
			n.State.Handle(n.Mux, ping.Handle(func(context.Context, ais.NodeID, rpc.None) (rpc.None, error) { return rpc.None{}, nil }))
		}
		c.Start()
		m := &Member{State: self.State, Config: Config{Network: self.Network, Probe: func(ctx context.Context, via rpc.Caller) (restorecheck.Recollection, error) {
			_, err := ping.Call(ctx, via, 0, rpc.None{})
			return restorecheck.Recollection{}, err
		}}}
		want := func(what string, removed bool, peers ...*nodetest.Node) {
			t.Helper()
			var hosts []string
			for _, n := range peers {
				host, _ := self.Network.Find(n.Peer.Node)
				hosts = append(hosts, host)
			}
			if err := m.checkRemoval(t.Context(), hosts, 0); errors.As(err, new(RemovedError)) != removed {
				t.Errorf("%s: got %v, want removed = %v", what, err, removed)
			}
		}
		want("a member", false, current)
		want("a peer that has not seen the join", false, stale)

		self.Lag(true)
		c.Apply(control.NodeState{Changes: []cmap.StateChange{{ID: 4, State: cmap.Out}}})
		c.Apply(control.NodeForget{ID: 4})
		want("a peer without a lease", false, leaseless)
		want("a current peer", true, stale, leaseless, current)
	})
}

func TestANodeJoinsAgainIfTheMapHasTheSeatOfAnEarlierProcess(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		const ownSeat, otherSeat, ownEpoch = 7, 8, 5
		c := nodetest.New(t, 2)
		self, peer := c.Nodes[0], c.Nodes[1]
		var asked ais.SeatID
		nodenet.Serve(peer.Mux, nodenet.Anyone, joinMethod.HandlePeer(func(_ context.Context, _ rpc.Peer, n cmap.Node) ([]cmap.Node, error) {
			asked = n.Seat
			return nil, nil
		}))
		c.Start()
		host, _ := self.Network.Find(peer.Peer.Node)
		index, generation := self.State.View().Index(), self.State.Map().Generation()
		dir := &nodedir.Dir{Record: nodedir.Record{Node: self.Peer.Node, Epoch: ownEpoch}, Boot: &raftlog.Boot{Seat: ownSeat, Snapshot: raftlog.Snapshot{Index: 1}}}
		dir.Roles = ais.RoleProxy
		for remembered, want := range map[*restorecheck.Recollection]ais.SeatID{
			{Generation: generation, Index: index, Seat: otherSeat, Epoch: ownEpoch - 1}:     ownSeat,
			{Generation: generation, Index: index, Seat: ownSeat, Epoch: ownEpoch - 1}:       0,
			{Generation: generation, Index: index, Seat: otherSeat, Epoch: ownEpoch + 1}:     0, // a later process has replaced this one
			{Generation: generation, Index: index - 1, Seat: otherSeat, Epoch: ownEpoch - 1}: 0,
			{Generation: generation + 1, Index: index, Seat: otherSeat, Epoch: ownEpoch - 1}: 0,
			{Generation: generation, Index: index}:                                           0, // it was removed
		} {
			m := &Member{State: self.State, Config: Config{Dir: dir, Network: self.Network, Log: slog.New(slog.DiscardHandler),
				Size:  func() (uint32, uint32, bool) { return 0, 0, false },
				Probe: func(context.Context, rpc.Caller) (restorecheck.Recollection, error) { return *remembered, nil }}}
			asked = 0
			if err := m.checkRemoval(t.Context(), []string{host}, 0); err != nil || asked != want {
				t.Errorf("%+v: got a join with seat %d, error %v, want seat %d", *remembered, asked, err, want)
			}
		}
	})
}

// A removed node that still runs passes the errors of its calls on, to clients and to nodes that join through it.
func TestCallsOfARemovedNodeCanBeRetriedElsewhere(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		c := nodetest.New(t, 3)
		current, leaseless, removed := c.Nodes[0], c.Nodes[1], c.Nodes[2]
		leaseless.Expire()
		forbidden := rpc.Method[rpc.None, rpc.None]{Path: "/forbidden"}
		for _, n := range c.Nodes {
			n.State.Handle(n.Mux, forbidden.Handle(func(context.Context, ais.NodeID, rpc.None) (rpc.None, error) {
				return rpc.None{}, ais.NounErrorf(ais.Denied, ais.NounKey, "the key has been revoked")
			}))
		}
		c.Start()
		want := func(what string, peer *nodetest.Node, kind ais.Kind) {
			t.Helper()
			_, err := forbidden.Call(t.Context(), removed.Network.ByID(), peer.Peer.Node, rpc.None{})
			if !ais.IsKind(err, kind) {
				t.Errorf("%s: got %v of kind %v, want %v", what, err, ais.KindOf(err), kind)
			}
		}
		want("the refusal of a member's request", current, ais.Denied)

		removed.Lag(true)
		c.Apply(control.NodeState{Changes: []cmap.StateChange{{ID: removed.Peer.Node, State: cmap.Out}}})
		c.Apply(control.NodeForget{ID: removed.Peer.Node})
		want("a current peer", current, ais.Unavailable)
		want("a peer without a lease", leaseless, ais.Unavailable)
	})
}
