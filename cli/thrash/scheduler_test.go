package thrash

import (
	"net"
	"net/http"
	"net/http/httptest"
	"sync/atomic"
	"testing"
	"time"
)

func TestFaultsPauseUntilAMapSettles(t *testing.T) {
	s := budget(3)
	s.settles, s.Settle, s.clock = true, time.Second, func() int64 { return int64(time.Minute) }
	if s.fault(chance{nemesis: nemesisStop}) != nil {
		t.Error("a node is stopped although no map has settled for a minute")
	}
	s.settledAt.Store(s.now())
	if s.fault(chance{nemesis: nemesisStop}) == nil {
		t.Error("no node is stopped although the map has just settled")
	}
}

func TestLeavingNodesDoNotCountAsMembers(t *testing.T) {
	s := budget(4)
	s.settles = true
	if s.leave(chance{nemesis: nemesisLeave}) == nil {
		t.Fatal("none of four nodes may leave")
	}
	if s.leave(chance{nemesis: nemesisLeave}) != nil {
		t.Error("two of four nodes leave at once")
	}
}

func TestDecommissionIsRepeatedUntilItsOutcomeIsKnown(t *testing.T) {
	var requests atomic.Int64
	node := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Content-Type", "application/json")
		if requests.Add(1) == 1 {
			w.WriteHeader(http.StatusInternalServerError)
		}
		_, _ = w.Write([]byte("{}")) // the client reports a failed write
	}))
	defer node.Close()
	s := budget(1)
	m := s.fleet.members()[0]
	m.port, m.pid = node.Listener.Addr().(*net.TCPAddr).Port, -1 // it counts as running
	if err := s.decommission(t.Context(), "aa"); err != nil || requests.Load() != 2 {
		t.Errorf("got %v after %d requests, want success after 2", err, requests.Load())
	}
}
