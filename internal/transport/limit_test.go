package transport_test

import (
	"errors"
	"testing"
	"testing/synctest"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/transport"
	"github.com/ais/ais/internal/transport/transporttest"
)

func TestBusy(t *testing.T) {
	for _, limit := range []struct{ passing, outgoing, route int }{{passing: 1}, {outgoing: 1}, {route: 1}} {
		synctest.Test(t, func(t *testing.T) {
			n := &memoryNetwork{memory: transporttest.NewMemory()}
			_, host, _ := n.start(t, peer(2, bothRoles), options(endlessMux(transport.Rule{InFlight: limit.route})))
			o := options(nil)
			o.Config.Passing, o.Config.Outgoing = limit.passing, limit.outgoing
			a, _, _ := n.start(t, peer(1, bothRoles), o)
			for range 2 {
				first, err := startGet(t, a, host)
				if err != nil {
					t.Fatalf("%+v: %v", limit, err)
				}
				if _, err := startGet(t, a, host); !errors.Is(err, transport.ErrBusy) {
					t.Errorf("%+v: one more: got %v, want ErrBusy", limit, err)
				}
				_ = first.CloseBodyStream()
				synctest.Wait()
			}
		})
	}
}

func TestIdleConnectionsMakeRoom(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := &memoryNetwork{memory: transporttest.NewMemory()}
		o := options(echoMux())
		o.Config.Connections, o.Config.Outgoing = 4, 2
		hub, hubHost, _ := n.start(t, peer(1, bothRoles), o)
		for id := ais.NodeID(2); id < 10; id++ {
			e, host, _ := n.start(t, peer(id, bothRoles), options(echoMux()))
			_, in := e.Call(t.Context(), transport.Address{Host: hubHost}, "/echo", nil)
			_, out := hub.Call(t.Context(), transport.Address{Host: host}, "/echo", nil)
			if in != nil || out != nil {
				t.Errorf("call from node %v: %v; call to it: %v", id, in, out)
			}
			synctest.Wait()
		}
	})
}
