package listen_test

import (
	"errors"
	"log/slog"
	"net"
	"syscall"
	"testing"
	"testing/synctest"

	"github.com/ais/ais/internal/sockets/listen"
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
