package sockets

import (
	"errors"
	"fmt"
	"net"
	"syscall"
	"testing"

	"github.com/ais/ais/test/testport"
)

func TestReserve(t *testing.T) {
	address := fmt.Sprint("127.0.0.1:", testport.Take(t, 1))
	release, err := OS().Reserve(t.Context(), address)
	if err != nil {
		t.Fatal(err)
	}
	if _, err := net.Dial("tcp", address); !errors.Is(err, syscall.ECONNREFUSED) {
		t.Errorf("dial: got %v, want it refused", err)
	}
	if _, err := net.Listen("tcp", address); !errors.Is(err, syscall.EADDRINUSE) {
		t.Errorf("listen: got %v, want the address in use", err)
	}
	release()
	ln, err := net.Listen("tcp", address)
	if err != nil {
		t.Fatalf("listen after release: %v", err)
	}
	_ = ln.Close()
}
