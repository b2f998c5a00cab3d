package block

import (
	"context"
	"crypto/rand"
	"fmt"
	"log/slog"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/internal/seal"
	"github.com/ais/ais/proxy/block/iscsi"
	"github.com/ais/ais/test/nodetest"
)

// cluster is three access nodes without listeners, and some devices.
type cluster struct {
	*nodetest.Cluster
	t        *testing.T
	services map[ais.NodeID]*Service
}

func withCluster(t *testing.T, devices int, test func(*cluster)) {
	synctest.Test(t, func(t *testing.T) {
		c := &cluster{Cluster: nodetest.New(t, 3), t: t, services: map[ais.NodeID]*Service{}}
		key, err := seal.Generate(rand.Reader)
		if err != nil {
			t.Fatal(err)
		}
		var running sync.WaitGroup
		t.Cleanup(running.Wait)
		for _, n := range c.Nodes {
			s := New(Config{State: n.State, Network: n.Network.ByID(), Epoch: func() ais.Epoch { return 1 }, Log: slog.New(slog.DiscardHandler),
				Key: func(context.Context) (*seal.Key, error) { return key, nil }})
			s.Serve(n.Mux)
			c.services[n.Peer.Node] = s
			running.Go(func() { _ = s.Run(t.Context(), Listener{}, Listener{Advertised: accessOf(n.Peer.Node)}) })
		}
		c.Start()
		c.rest()
		for i := range devices {
			c.Apply(control.DeviceCreate{Name: fmt.Sprint("vm", i), Serial: "0123456789abcdef", Size: 1 << 20, ChunkSize: 4096, Copies: 2})
			c.rest()
		}
		test(c)
	})
}

func accessOf(id ais.NodeID) string { return fmt.Sprintf("node%d:3261", uint64(id)) }

func (c *cluster) rest() { <-time.After(3 * lookEvery) }

func (c *cluster) view() *control.View { return c.Nodes[2].View() }

func (c *cluster) setState(id ais.NodeID, state cmap.State) {
	c.Apply(control.NodeState{Changes: []cmap.StateChange{{ID: id, State: state}}})
	c.rest()
}

func (c *cluster) wantServed(want ...int) {
	c.t.Helper()
	for i, n := range c.Nodes {
		got := 0
		for _, d := range n.View().Devices() {
			if c.services[n.Peer.Node].unit(d, nil) != nil {
				got++
			}
		}
		if got != want[i] {
			c.t.Errorf("node %d serves %d devices, want %d", i+1, got, want[i])
		}
	}
}

func TestDevicesGoToTheNodesWithTheFewest(t *testing.T) {
	withCluster(t, 6, func(c *cluster) {
		c.wantServed(2, 2, 2)
		c.setState(1, cmap.Down)
		c.wantServed(0, 3, 3)
		c.setState(1, cmap.Alive)
		c.wantServed(0, 3, 3)
		c.setState(2, cmap.Maintenance)
		c.wantServed(3, 0, 3)
		index := c.view().Index()
		c.rest()
		if got := c.view().Index(); got != index {
			t.Errorf("an idle cluster proposed %d commands", got-index)
		}
	})
}

// The closed unit's writes may still be on their way, so the next unit needs another token.
func TestOwnerClaimsAgainAfterItWasDown(t *testing.T) {
	withCluster(t, 1, func(c *cluster) {
		before := c.view().Devices()[0]
		c.setState(2, cmap.Down)
		c.setState(3, cmap.Down)
		c.setState(1, cmap.Down)
		c.wantServed(0, 0, 0)
		c.setState(1, cmap.Alive)
		c.wantServed(1, 0, 0)
		if after := c.view().Devices()[0]; after.Token == before.Token || after.Owner == before.Owner {
			t.Errorf("got %+v, want a new claim", after)
		}
	})
}

func TestLoginWaitsForTheNextOwner(t *testing.T) {
	withCluster(t, 1, func(c *cluster) {
		target := c.view().Devices()[0].Target(nil)
		route := func(node ais.NodeID, serves bool) iscsi.Route {
			r, err := directory{c.services[node], serves}.Route(c.t.Context(), target, nil)
			if err != nil {
				t.Error(err)
			}
			return r
		}
		if route(1, true).Unit == nil || route(1, false).Redirect != accessOf(1) || route(3, true).Redirect != accessOf(1) {
			t.Error("want a unit at the owner's access listener, and a redirection everywhere else")
		}
		c.Nodes[0].Lag(true)
		c.Nodes[0].Expire()
		c.rest()
		c.wantServed(0, 0, 0)
		routed := make(chan iscsi.Route, 1)
		go func() { routed <- route(3, false) }()
		<-time.After(5 * time.Second)
		if len(routed) > 0 {
			t.Fatalf("got %+v while the owner had no lease", <-routed)
		}
		c.setState(1, cmap.Down)
		if got := <-routed; got.Redirect != accessOf(2) {
			t.Errorf("got %+v, want node 2", got)
		}
	})
}

func TestAccessOpensTheSealedSecret(t *testing.T) {
	withCluster(t, 1, func(c *cluster) {
		d, ctx := c.view().Devices()[0], c.t.Context()
		for serial, opens := range map[string]bool{d.Serial: true, "of another device": false} {
			sealed, err := c.services[1].Seal(ctx, serial, "twelve-chars")
			if err != nil {
				t.Fatal(err)
			}
			c.Apply(control.DeviceUpdate{ID: d.ID, Revision: c.view().Devices()[0].Revision, Size: d.Size, Access: control.DeviceAccess{CHAPUser: "u", Sealed: sealed}})
			access, err := directory{Service: c.services[2]}.Access(ctx, d.Target(nil))
			if (err == nil) != opens || opens && access.CHAP != (iscsi.Credentials{User: "u", Secret: "twelve-chars"}) {
				t.Errorf("sealed for %q: got %+v, %v", serial, access, err)
			}
		}
	})
}
