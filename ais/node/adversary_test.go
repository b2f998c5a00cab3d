package node

import (
	"context"
	"errors"
	"io"
	"log/slog"
	"net"
	"strings"
	"testing"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/ais/nodedir"
)

// unborn is a node as runOnce makes it, of which a test takes the steps of a start that it wants.
func unborn(cfg Config) *node {
	return &node{machine: realMachine(), cfg: cfg, surroundings: Surroundings{Version: "test", Announce: io.Discard}, log: slog.New(slog.DiscardHandler), metrics: newRegistry("test")}
}

// A first start that was killed at any point is made good by the next.
func TestAFirstStartIsCutShort(t *testing.T) {
	steps := []struct {
		name string
		do   func(context.Context, *node) error
	}{
		{"the log is open", func(_ context.Context, n *node) error { return n.dir.Load() }},
		{"it knows who it is", func(ctx context.Context, n *node) error { return n.dir.Identify(ctx) }},
		{"there is a secret", func(_ context.Context, n *node) error { return n.dir.OpenSecret() }},
		{"the disks are open", func(ctx context.Context, n *node) error { return n.dir.OpenDisks(ctx) }},
		{"the record is written", func(_ context.Context, n *node) error {
			n.dir.Record.Epoch = n.dir.Disks.Epoch()
			return n.dir.Save()
		}},
	}
	for killed := range steps {
		t.Run(steps[killed].name, func(t *testing.T) {
			cfg := testConfig(t, t.TempDir())
			n := unborn(cfg)
			if err := n.lock(); err != nil {
				t.Fatal(err)
			}
			for _, s := range steps[:killed+1] {
				if err := s.do(t.Context(), n); err != nil {
					t.Fatalf("%s: %v", s.name, err)
				}
			}
			if err := n.close(); err != nil {
				t.Fatal(err)
			}
			start(t, cfg).stop()
		})
	}
}

// deaf is a terminal that is gone.
type deaf struct{}

func (deaf) Write([]byte) (int, error) { return 0, errors.New("nobody listens") }

// A root key that was drawn and not shown is shown by the next start: nobody could do anything without it.
func TestTheRootKeyIsNotLost(t *testing.T) {
	cfg := testConfig(t, t.TempDir())
	cfg.RootAccessKey, cfg.RootSecretKey = "", ""
	if err := Run(t.Context(), cfg, Surroundings{Log: slog.New(slog.DiscardHandler), Announce: deaf{}}); err == nil {
		t.Fatal("the start that could not say the key went on")
	}
	n := start(t, cfg)
	n.stop()
	if !strings.Contains(n.said.String(), "secret key") {
		t.Errorf("the next start said %q, want the root key", n.said)
	}
}

// A node that is told to join never forms a cluster of its own, whatever it was told before.
func TestAJoinListForbidsForming(t *testing.T) {
	cfg := testConfig(t, t.TempDir())
	n := unborn(cfg)
	if err := n.lock(); err != nil {
		t.Fatal(err)
	}
	if err := errors.Join(n.dir.Load(), n.dir.Identify(t.Context()), n.dir.Save(), n.close()); err != nil {
		t.Fatal(err)
	}
	cfg.Join, cfg.Secret = []string{freePort(t)}, "a secret of some length"
	ctx, cancel := context.WithTimeout(t.Context(), 2*time.Second)
	defer cancel()
	if err := Run(ctx, cfg, Surroundings{Log: slog.New(slog.DiscardHandler), Announce: io.Discard}); err != nil && ctx.Err() == nil {
		t.Fatalf("the start ended with %v", err)
	}
	if r, err := nodedir.ReadRecord(realMachine().FS, cfg.Dir); err != nil || !r.Forming && r.Cluster != 0 {
		t.Errorf("a node that was told to join formed cluster %s (%v)", r.Cluster, err)
	}
}

func TestRolesOnlyGrow(t *testing.T) {
	dir := t.TempDir()
	start(t, testConfig(t, dir)).stop()
	cfg := testConfig(t, dir)
	cfg.Roles = ais.RoleTarget
	ctx, cancel := context.WithTimeout(t.Context(), 10*time.Second)
	defer cancel()
	err := Run(ctx, cfg, Surroundings{Log: slog.New(slog.DiscardHandler), Announce: io.Discard})
	if !ais.IsKind(err, ais.Precondition) {
		t.Errorf("started without the role proxy: got %v, want kind Precondition", err)
	}
	cfg.Roles = ais.RoleProxy | ais.RoleTarget | ais.RoleWorker
	n := start(t, cfg)
	defer n.stop()
	c, err := n.client.Cluster(t.Context())
	if err != nil || len(c.Nodes) != 1 || !strings.Contains(strings.Join(c.Nodes[0].Roles, ","), "worker") {
		t.Errorf("started as a worker, too: the cluster has %+v (%v)", c, err)
	}
}

// A start that cannot have its ports ends, and says which.
func TestInnerPortsThatAreTaken(t *testing.T) {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer l.Close()
	for _, which := range []string{"cluster", "gossip"} {
		cfg := testConfig(t, t.TempDir())
		if which == "cluster" {
			cfg.Cluster = l.Addr().String()
		} else {
			cfg.Gossip = l.Addr().String()
		}
		ctx, cancel := context.WithTimeout(t.Context(), 20*time.Second)
		err := Run(ctx, cfg, Surroundings{Log: slog.New(slog.DiscardHandler), Announce: io.Discard})
		if err == nil || ctx.Err() != nil {
			t.Errorf("%s port taken: got %v after %v", which, err, context.Cause(ctx))
		}
		cancel()
	}
}

// Whenever a start is interrupted it ends, and the next one makes good what it left.
func TestAStartIsInterrupted(t *testing.T) {
	dir := t.TempDir()
	interruptStarts(t, dir)
	start(t, testConfig(t, dir)).stop()
}

// interruptStarts cancels a node's start at several points. It returns the longest time from a cancellation to the exit.
func interruptStarts(t testing.TB, dir string) (longest time.Duration) {
	for after := time.Duration(0); after < 300*time.Millisecond; after += 25 * time.Millisecond {
		ctx, cancel := context.WithTimeout(t.Context(), after)
		began := time.Now()
		err := Run(ctx, testConfig(t, dir), Surroundings{Log: slog.New(slog.DiscardHandler), Announce: io.Discard})
		cancel()
		if err != nil && strings.Contains(err.Error(), "held by this process") {
			continue // a look at a mountpath that the last start gave up lets go of it only now
		}
		if err != nil && !errors.Is(err, context.DeadlineExceeded) && !errors.Is(err, context.Canceled) {
			t.Errorf("interrupted after %s the start ended with %v", after, err)
		}
		longest = max(longest, time.Since(began)-after)
	}
	return longest
}
