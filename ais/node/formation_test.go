package node

import (
	"context"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"

	api "github.com/ais/ais/api/client"
)

// listedPair returns two nodes with the same bootstrap list. The first is the founder.
func listedPair(t *testing.T) (founder, other Config) {
	founder = testConfig(t, t.TempDir())
	other = testConfig(t, t.TempDir())
	for _, cfg := range []*Config{&founder, &other} {
		cfg.Bootstrap = []string{founder.Listen, other.Listen}
		cfg.Secret = "a secret of some length"
	}
	return founder, other
}

// runBeside runs a node without waiting for it to be ready.
func runBeside(t *testing.T, cfg Config) (stop func()) {
	ctx, cancel := context.WithCancel(t.Context())
	var running sync.WaitGroup
	running.Go(func() {
		if err := Run(ctx, cfg, discarded()); err != nil {
			t.Errorf("the node ended with %v", err)
		}
	})
	return func() {
		cancel()
		running.Wait()
	}
}

func TestAHalfFormedClusterIsDegraded(t *testing.T) {
	t.Parallel()
	founder, other := listedPair(t)
	defer runBeside(t, other)()
	unreachable := founder
	unreachable.Advertise = "127.0.0.2"
	r := start(t, unreachable)
	c, err := r.client.Cluster(t.Context())
	mustSucceed(t, err)
	notes := strings.Join(c.Notes, "\n")
	named := strings.Contains(notes, other.Listen) && strings.Contains(notes, "cannot reach the cluster port 127.0.0.2:")
	if c.State != api.StateDegraded || !named {
		t.Errorf("the cluster is %s, with the notes\n%s", c.State, notes)
	}
	r.stop()

	r = start(t, founder)
	defer r.stop()
	r.cluster("complete", func(c *api.Cluster) bool {
		_, err := os.Stat(filepath.Join(founder.Dir, "incomplete"))
		return c.State == api.StateOK && os.IsNotExist(err)
	})
}
