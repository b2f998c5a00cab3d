//go:build linux

package minioserver

import (
	"context"
	"fmt"
	"net"
	"path/filepath"

	"github.com/ais/ais"
	"github.com/ais/ais/disk"
	"github.com/ais/ais/internal/cluster/nodedir"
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
	for setting, variable := range map[string]string{"cluster": "AIS_CLUSTER", "gossip": "AIS_GOSSIP", "admin": "AIS_ADMIN"} {
		if s.Getenv(variable) != "" {
			continue
		}
		ln, err := freePort(ctx)
		if err != nil {
			return ais.Errorf(ais.Unavailable, "%s port: %w", setting, err)
		}
		defer func() { _ = ln.Close() }() // only at the end, so that the ports differ
		s.Node[setting] = ln.Addr().String()
	}
	return nil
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

// freePort listens on a loopback port that is free for UDP too.
func freePort(ctx context.Context) (net.Listener, error) {
	var config net.ListenConfig
	for tries := 1; ; tries++ {
		ln, err := config.Listen(ctx, "tcp", "127.0.0.1:0")
		if err != nil {
			return nil, err
		}
		udp, err := config.ListenPacket(ctx, "udp", ln.Addr().String())
		if err == nil {
			_ = udp.Close()
			return ln, nil
		}
		_ = ln.Close()
		if tries == 16 {
			return nil, fmt.Errorf("no port is free for TCP and UDP: %w", err)
		}
	}
}
