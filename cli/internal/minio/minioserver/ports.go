//go:build linux

package minioserver

import (
	"context"
	"fmt"
	"net"
	"path/filepath"
	"syscall"

	"github.com/ais/ais"
	"github.com/ais/ais/ais/nodedir"
	"github.com/ais/ais/internal/disk"
)

// ChoosePorts puts the internal ports that no AIS_ variable sets on loopback. The kernel chooses them, because any fixed
// number may be one that another server on this machine uses or publishes.
func (s *Server) ChoosePorts(ctx context.Context) error {
	if s.Getenv("AIS_CLUSTER") == "" || s.Getenv("AIS_GOSSIP") == "" {
		if err := s.checkAlone(); err != nil {
			return err
		}
	}
	if s.Getenv("AIS_CLUSTER") == "" {
		s.Node["cluster-advertise"] = "127.0.0.1"
	}
	variables := map[string]string{"cluster": "AIS_CLUSTER", "gossip": "AIS_GOSSIP", "admin": "AIS_ADMIN"}
	addresses, err := LoopbackAddresses(ctx, len(variables))
	if err != nil {
		return err
	}
	for setting, variable := range variables {
		if s.Getenv(variable) == "" {
			s.Node[setting] = addresses[0]
			addresses = addresses[1:]
		}
	}
	return nil
}

// LoopbackAddresses returns different addresses to listen on. Until ctx ends, the kernel chooses their TCP ports for nobody else.
func LoopbackAddresses(ctx context.Context, count int) (addresses []string, _ error) {
	for range count {
		address, err := freeAddress(ctx)
		if err != nil {
			return nil, ais.Errorf(ais.Unavailable, "internal port: %w", err)
		}
		addresses = append(addresses, address)
	}
	return addresses, nil
}

// checkAlone refuses a node that has peers, which could not reach its ports.
func (s *Server) checkAlone() error {
	dir := filepath.Join(s.Dir, StateFolder)
	record, err := nodedir.ReadRecord(disk.OS(), dir)
	if err != nil || len(record.Peers) == 0 {
		return nil // the node reports a record that it cannot read
	}
	return ais.Errorf(ais.Precondition, "this node belongs to a cluster of %d, whose other nodes must reach it. Set AIS_ADVERTISE, AIS_CLUSTER and AIS_GOSSIP, or run:\n\n"+
		"  ais node --dir %s --listen 0.0.0.0:9000 --advertise THIS_HOST", len(record.Peers)+1, dir)
}

// freeAddress holds a loopback port that is free for UDP too.
func freeAddress(ctx context.Context) (string, error) {
	var config net.ListenConfig
	for tries := 1; ; tries++ {
		address, err := holdPort(ctx)
		if err != nil {
			return "", err
		}
		udp, err := config.ListenPacket(ctx, "udp", address)
		if err == nil {
			return address, udp.Close()
		}
		if tries == 16 {
			return "", fmt.Errorf("no port is free for TCP and UDP: %w", err)
		}
	}
}

// holdPort binds a TCP socket until ctx ends. The socket does not listen, so SO_REUSEADDR lets a listener share its port.
func holdPort(ctx context.Context) (string, error) {
	fd, err := syscall.Socket(syscall.AF_INET, syscall.SOCK_STREAM|syscall.SOCK_CLOEXEC, 0)
	if err != nil {
		return "", err
	}
	release := func() { _ = syscall.Close(fd) }
	defer func() { context.AfterFunc(ctx, release) }() // deferred, so that it cannot run before the calls below
	if err := syscall.SetsockoptInt(fd, syscall.SOL_SOCKET, syscall.SO_REUSEADDR, 1); err != nil {
		return "", err
	}
	if err := syscall.Bind(fd, &syscall.SockaddrInet4{Addr: [4]byte{127, 0, 0, 1}}); err != nil {
		return "", err
	}
	bound, err := syscall.Getsockname(fd)
	if err != nil {
		return "", err
	}
	return fmt.Sprint("127.0.0.1:", bound.(*syscall.SockaddrInet4).Port), nil
}
