//go:build linux

package minioserver

import (
	"cmp"
	"context"
	"fmt"
	"math"
	"net"
	"path/filepath"
	"syscall"

	"github.com/ais/ais"
	"github.com/ais/ais/ais/nodedir"
	"github.com/ais/ais/internal/disk"
)

// internalPorts are the node settings of the ports beside the public one, with their variables.
var internalPorts = [...]struct{ setting, variable string }{{"cluster", "AIS_CLUSTER"}, {"gossip", "AIS_GOSSIP"}, {"admin", "AIS_ADMIN"}}

// ChoosePorts sets the internal ports that no AIS_ variable sets.
func (s *Server) ChoosePorts(ctx context.Context) error {
	choose := s.loopbackPorts
	if s.line.scheme != "" {
		choose = s.derivedPorts
	}
	addresses, err := choose(ctx)
	if err != nil {
		return err
	}
	for i, port := range internalPorts {
		if s.Getenv(port.variable) == "" {
			s.Node[port.setting] = addresses[i]
		}
	}
	return nil
}

// derivedPorts returns the internal addresses of a node on a line of URLs. They follow the public port in steps of 1, as under
// 'ais node'. If one would then be the console's, or a port of another node on this machine, the step is 10, 100 or 1000.
func (s *Server) derivedPorts(context.Context) (addresses []string, _ error) {
	host, _, _ := net.SplitHostPort(s.Node["listen"])
	console, _ := portOf("--console-address", cmp.Or(s.Node["console"], s.Getenv("AIS_CONSOLE"))) // 0 without one
	for _, step := range []int{1, 10, 100, 1000} {
		if !s.stepFits(step, int(console)) {
			continue
		}
		for i := range internalPorts {
			addresses = append(addresses, endpoint{host, s.self.port + (i+1)*step}.String())
		}
		return addresses, nil
	}
	return nil, ais.Errorf(ais.Invalid, "no ports between nodes follow from the port %d: choose a lower one", s.self.port)
}

// stepFits reports whether this node's internal ports are free of the console and of all ports of its machine's other nodes.
func (s *Server) stepFits(step, console int) bool {
	taken := map[int]bool{console: true}
	for _, other := range s.local {
		for i := 0; i <= len(internalPorts) && other.port != s.self.port; i++ {
			taken[other.port+i*step] = true
		}
	}
	for i := 0; i <= len(internalPorts); i++ {
		if port := s.self.port + i*step; taken[port] || port > math.MaxUint16 {
			return false
		}
	}
	return true
}

// loopbackPorts returns the internal addresses of a server without URLs. The kernel chooses them, because any fixed number may be
// one that another server on this machine uses or publishes.
func (s *Server) loopbackPorts(ctx context.Context) ([]string, error) {
	if s.Getenv("AIS_CLUSTER") == "" || s.Getenv("AIS_GOSSIP") == "" {
		if err := s.checkAlone(); err != nil {
			return nil, err
		}
	}
	if s.Getenv("AIS_CLUSTER") == "" {
		s.Node["cluster-advertise"] = "127.0.0.1"
	}
	return LoopbackAddresses(ctx, len(internalPorts))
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
	return ais.Errorf(ais.Precondition, "this node belongs to a cluster of %d, whose other nodes must reach it. Name the drives of all hosts as URLs; "+
		"a shorter line removes no host, but 'ais cluster decommission NODE' does. Or set AIS_ADVERTISE, AIS_CLUSTER and AIS_GOSSIP, or run:\n\n"+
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
