package listen_test

import (
	"errors"
	"fmt"
	"log/slog"
	"net"
	"syscall"
	"testing"
	"testing/synctest"

	"github.com/ais/ais/internal/program/listen"
	"github.com/ais/ais/internal/testport"
)

type failing struct {
	net.Listener
	errs []error
}

func (f *failing) Accept() (net.Conn, error) {
	err := f.errs[0]
	f.errs = f.errs[1:]
	return nil, err
}

func TestRetrying(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		errs := []error{syscall.EMFILE, syscall.EPROTO, syscall.EPERM, nil, net.ErrClosed}
		ln := listen.Retrying(t.Context(), &failing{errs: errs}, slog.New(slog.DiscardHandler))
		for _, want := range errs[3:] {
			if _, err := ln.Accept(); !errors.Is(err, want) {
				t.Errorf("got %v, want %v", err, want)
			}
		}
	})
}

func TestReserve(t *testing.T) {
	address := fmt.Sprint("127.0.0.1:", testport.Take(t, 1))
	release, err := listen.Reserve(t.Context(), address)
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
