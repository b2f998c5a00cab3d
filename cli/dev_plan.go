//go:build linux

package cli

import (
	"context"
	"errors"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"

	"github.com/ais/ais"
)

// planNodes records the number of nodes before they start. Their directories cannot tell it after a start that was cut short.
func planNodes(dir string, nodes int) error {
	return replaceFile(filepath.Join(dir, "nodes"), []byte(strconv.Itoa(nodes)+"\n"), 0o600)
}

// plannedNodes returns what planNodes has recorded, or 0.
func plannedNodes(dir string) int {
	text, _ := os.ReadFile(filepath.Join(dir, "nodes"))
	nodes, _ := strconv.Atoi(strings.TrimSpace(string(text)))
	return nodes
}

// checkDevPorts finds a busy port before any node starts, because a cluster of several nodes cannot move to other ports.
func checkDevPorts(ctx context.Context, dir string, held int, o devOptions) error {
	for i := range o.nodes {
		n := layOut(dir, i, o)
		err := n.Ports.probe(ctx)
		if busy, ok := errors.AsType[*net.OpError](err); ok && held > 1 && errors.Is(err, syscall.EADDRINUSE) {
			return ais.Errorf(ais.Unavailable, "node%d did not start: %s is in use; the nodes in %s keep their ports, so stop the program that uses this one", i, busy.Addr, dir)
		}
		if err != nil {
			return ais.Errorf(ais.Unavailable, "node%d did not start: %w", i, err)
		}
	}
	return nil
}

// probe opens and closes each port.
func (p devPorts) probe(ctx context.Context) error {
	var config net.ListenConfig
	for _, port := range []int{p.Public, p.Cluster, p.Gossip, p.Admin, p.Portal, p.Access} {
		if port == 0 {
			continue
		}
		listener, err := config.Listen(ctx, "tcp", fmt.Sprint("127.0.0.1:", port))
		if err != nil {
			return err
		}
		if err := listener.Close(); err != nil {
			return err
		}
	}
	gossip, err := config.ListenPacket(ctx, "udp", fmt.Sprint("127.0.0.1:", p.Gossip))
	if err != nil {
		return err
	}
	return gossip.Close()
}
