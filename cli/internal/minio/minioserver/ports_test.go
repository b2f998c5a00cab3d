//go:build linux

package minioserver

import (
	"errors"
	"net"
	"syscall"
	"testing"
)

// Another program must not get a port between its choice and the start of the node.
func TestChosenPortsStayTaken(t *testing.T) {
	addresses, err := LoopbackAddresses(t.Context(), 3)
	if err != nil {
		t.Fatal(err)
	}
	for _, address := range addresses {
		local, err := net.ResolveTCPAddr("tcp", address)
		if err != nil {
			t.Fatal(err)
		}
		other := net.Dialer{LocalAddr: local}
		conn, err := other.DialContext(t.Context(), "tcp", address)
		if err == nil {
			_ = conn.Close()
		}
		if !errors.Is(err, syscall.EADDRINUSE) {
			t.Errorf("a connection from %s: got %v, want %v", address, err, syscall.EADDRINUSE)
		}
		var config net.ListenConfig
		ln, err := config.Listen(t.Context(), "tcp", address)
		if err != nil {
			t.Fatalf("the node cannot listen: %v", err)
		}
		_ = ln.Close()
	}
}
