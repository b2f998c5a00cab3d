package node

import (
	"bytes"
	"errors"
	"io/fs"
	"net"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"sync/atomic"
	"testing"

	api "github.com/ais/ais/api/client"
	"github.com/ais/ais/cmap"
)

// startCluster returns nodes that have all joined the first, and vote if they are three.
func startCluster(t *testing.T, size int) (nodes []*running) {
	for i := range size {
		cfg := serverConfig(t, t.TempDir())
		cfg.Secret = "a secret of the test"
		if i > 0 {
			cfg.Join = []string{nodes[0].cfg.Listen}
		}
		nodes = append(nodes, start(t, cfg))
	}
	return nodes
}

// markedCopy returns the configuration of a marked copy of a stopped node, at other addresses.
func markedCopy(t *testing.T, original Config) Config {
	cfg := serverConfig(t, readFiles(t, original.Dir).restore(t))
	cfg.Secret = original.Secret
	mustSucceed(t, MarkRestored(cfg.Dir, discarded()))
	return cfg
}

// countCalls takes the place of a stopped node, and counts the connections to its ports.
func countCalls(t *testing.T, cfg Config, calls *atomic.Int64) {
	var accepting sync.WaitGroup
	t.Cleanup(accepting.Wait)
	for _, address := range []string{cfg.Listen, cfg.Cluster, cfg.Gossip} {
		port, err := net.Listen("tcp", address)
		mustSucceed(t, err)
		t.Cleanup(func() { _ = port.Close() })
		accepting.Go(func() {
			for conn, err := port.Accept(); err == nil; conn, err = port.Accept() {
				calls.Add(1)
				_ = conn.Close()
			}
		})
	}
}

func isIsolated(cfg Config) bool {
	_, err := os.Stat(filepath.Join(cfg.Dir, "isolated"))
	return !errors.Is(err, fs.ErrNotExist)
}

func aliveAt(c *api.Cluster, cfg Config) bool {
	return slices.ContainsFunc(c.Nodes, func(n api.Node) bool { return n.Addresses.Public == cfg.Listen && n.State == cmap.Alive.String() })
}

// The trial lacks the third node at first, so its map keeps that address, also over a restart.
func TestMarkedNodesCallNoAddressOfTheOriginal(t *testing.T) {
	t.Parallel()
	originals := startCluster(t, 3)
	originals[0].cluster("of three voters", func(c *api.Cluster) bool { return c.Quorum != nil && c.Quorum.Voters == 3 })
	var stopping sync.WaitGroup
	for _, n := range originals {
		stopping.Go(n.stop)
	}
	stopping.Wait()
	var calls atomic.Int64
	var trial []Config
	for _, n := range originals {
		trial = append(trial, markedCopy(t, n.cfg))
		countCalls(t, n.cfg, &calls)
	}
	trial[1].Join = []string{trial[0].Listen}
	trial[2].Join = []string{trial[1].Listen}

	first := launch(t, trial[0], discarded())
	defer first.stop()
	second := start(t, trial[1])
	second.bucket("photos")
	second.cluster("past the mark", func(*api.Cluster) bool { return !isMarked(t, trial[1]) })
	second.stop()
	second = start(t, trial[1])
	defer second.stop()
	if !isIsolated(trial[1]) {
		t.Error("the isolation has ended while a node is missing")
	}

	third := start(t, trial[2])
	defer third.stop()
	first.cluster("complete", func(c *api.Cluster) bool { return aliveAt(c, trial[2]) && !slices.ContainsFunc(trial, isIsolated) })
	if got := calls.Load(); got > 0 {
		t.Errorf("got %d connections to the original's addresses, want none", got)
	}
}

func TestAMarkedNodeThatRejoinsSuspendsNothing(t *testing.T) {
	t.Parallel()
	nodes := startCluster(t, 2)
	defer nodes[0].stop()
	_, err := nodes[0].client.ChangeConfig(t.Context(), api.SettingsChange{"cluster.lease": new("2s")})
	mustSucceed(t, err)
	nodes[0].remote("far", nodes[0])
	nodes[1].stop()
	cfg := nodes[1].cfg
	mustSucceed(t, MarkRestored(cfg.Dir, discarded()))
	marked := start(t, cfg)
	defer marked.stop()
	marked.cluster("past the mark", func(*api.Cluster) bool { return !isMarked(t, cfg) })
	if nodes[0].suspended() {
		t.Error("the cluster that has gone on is suspended")
	}
}

func isMarked(t *testing.T, cfg Config) bool {
	text, err := os.ReadFile(filepath.Join(cfg.Dir, "origin"))
	mustSucceed(t, err)
	return bytes.Contains(text, []byte("restored"))
}
