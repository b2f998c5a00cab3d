//go:build linux

package sockets

import (
	"context"
	"net"
	"syscall"
)

func (system) Reserve(ctx context.Context, address string) (release func(), err error) {
	var lc net.ListenConfig
	lc.SetMultipathTCP(false)
	ln, err := lc.Listen(ctx, "tcp", address)
	if err != nil {
		return nil, err
	}
	raw, err := ln.(*net.TCPListener).SyscallConn()
	if err != nil {
		_ = ln.Close()
		return nil, err
	}
	// On Linux a listener that is shut down stays bound. Where these calls fail, the port was at least found free.
	_ = raw.Control(func(fd uintptr) {
		_ = syscall.SetsockoptInt(int(fd), syscall.SOL_SOCKET, syscall.SO_REUSEADDR, 0)
		_ = syscall.Shutdown(int(fd), syscall.SHUT_RD)
	})
	return func() {
		// A child between fork and exec can keep the socket open after Close.
		_ = raw.Control(func(fd uintptr) { _ = syscall.SetsockoptInt(int(fd), syscall.SOL_SOCKET, syscall.SO_REUSEADDR, 1) })
		_ = ln.Close()
	}, nil
}
