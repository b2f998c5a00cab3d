package keyring

import (
	"bytes"
	"context"
	"crypto/rand"
	"log/slog"
	"slices"
	"strings"
	"testing"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/internal/rpc"
	"github.com/ais/ais/internal/seal"
)

// rig is nodes that share one control state and call each other directly.
type rig struct {
	t     *testing.T
	state *control.Memory
	rings map[ais.NodeID]*Ring // of the running nodes
}

// newRig starts the nodes 1 to count with the secret "old".
func newRig(t *testing.T, count int) *rig {
	t.Parallel()
	c := &rig{t: t, state: control.NewMemory(control.NewView()), rings: map[ais.NodeID]*Ring{}}
	c.apply(control.ClusterInit{Cluster: 7})
	for id := range ais.NodeID(count) {
		c.join(id+1, "old")
	}
	c.apply(control.ClusterLevel{Level: control.Level})
	return c
}

func (c *rig) must(err error) {
	c.t.Helper()
	if err != nil {
		c.t.Fatal(err)
	}
}

func (c *rig) apply(command control.Command) {
	c.t.Helper()
	_, _, err := c.state.Propose(c.t.Context(), command)
	c.must(err)
}

func (c *rig) join(id ais.NodeID, secret string) *Ring {
	c.apply(control.NodeJoin{Node: cmap.Node{ID: id, Seat: ais.SeatID(id), Epoch: 1, Roles: ais.RoleProxy, Versions: cmap.Versions{Command: control.Level}}})
	return c.start(id, secret)
}

func (c *rig) start(id ais.NodeID, secret string, former ...string) *Ring {
	c.rings[id] = New(Config{Self: id, Epoch: func() ais.Epoch { return 1 }, State: c.state, Network: c,
		Secret: Secret{Current: secret, Former: former}, Log: slog.New(slog.DiscardHandler)})
	return c.rings[id]
}

func (c *rig) setState(id ais.NodeID, state cmap.State) {
	c.apply(control.NodeState{Changes: []cmap.StateChange{{ID: id, State: state}}})
}

func (c *rig) Call(ctx context.Context, to ais.NodeID, _ string, request []byte) ([]byte, error) {
	if c.rings[to] == nil {
		return nil, ais.Errorf(ais.Unavailable, "connection refused")
	}
	return c.rings[to].Route().Serve(context.WithoutCancel(ctx), rpc.Peer{}, request) // however slow the machine is
}

// putKey stores a new key wrapped with a secret, and returns a text sealed by it.
func (c *rig) putKey(id keyID, secret string) []byte {
	key, err := seal.Generate(rand.Reader)
	c.must(err)
	wrapped, err := key.Wrap(rand.Reader, secret)
	c.must(err)
	if id == sealingKey {
		c.apply(control.ClusterSeal{Seal: control.Seal{Wrapped: wrapped}})
	} else {
		c.apply(control.RootPut{Root: control.Root{Number: uint32(id), Wrapped: wrapped}})
	}
	sealed, err := key.Seal(rand.Reader, "test", []byte("text"))
	c.must(err)
	return sealed
}

// wantWrapped checks that the state and exactly this secret open what putKey returned.
func (c *rig) wantWrapped(id keyID, secret string, sealed []byte) {
	c.t.Helper()
	key, err := seal.Unwrap(id.wrapped(c.state.View()), secret)
	if err == nil {
		_, err = key.Open("test", sealed)
	}
	if err != nil {
		c.t.Fatalf("%s with the secret %q: %v", id, secret, err)
	}
}

func (c *rig) rewrap(id ais.NodeID) error { return c.rings[id].rewrap(c.t.Context(), c.state.View()) }

// wantHeldBack checks that a node changes nothing, and gives the reason in its findings.
func (c *rig) wantHeldBack(id ais.NodeID, reason string) {
	c.t.Helper()
	before := c.state.View()
	if err := c.rewrap(id); err == nil || !strings.Contains(err.Error(), reason) || c.state.View() != before {
		c.t.Fatalf("got %v and %d commands, want none because %q", err, c.state.View().Index()-before.Index(), reason)
	}
	c.wantFinding(id, Unconfirmed, reason)
}

func (c *rig) wantFinding(asked ais.NodeID, kind FindingKind, text string) {
	c.t.Helper()
	all := c.rings[asked].Findings(c.t.Context())
	if !slices.ContainsFunc(all, func(f Finding) bool { return f.Kind == kind && strings.Contains(f.Text, text) }) {
		c.t.Fatalf("got the findings %v, want kind %d: %q", all, kind, text)
	}
}

func TestKeysOfAnotherNodeAreOpenForTheFirstRequest(t *testing.T) {
	c := newRig(t, 2)
	creator, other := c.rings[1], c.rings[2]
	_, err := creator.Key(t.Context())
	c.must(err)
	if other.Opened() == nil {
		t.Error("the other node has the sealed key in its state, but has not opened it")
	}
	number, key, err := creator.Newest(t.Context())
	c.must(err)
	sealed, err := key.Seal(rand.Reader, "test", []byte("text"))
	c.must(err)
	key, err = other.Root(number)
	c.must(err)
	if text, err := key.Open("test", sealed); err != nil || string(text) != "text" {
		t.Errorf("got %q, %v", text, err)
	}
	for _, unknown := range []uint32{0, number + 1} {
		if _, err := other.Root(unknown); !ais.IsKind(err, ais.Unavailable) {
			t.Errorf("root key %d: got %v, want Unavailable", unknown, err)
		}
	}
}

func TestKeysOfSeveralFormerSecretsAreRewrapped(t *testing.T) {
	c := newRig(t, 2)
	sealed := [][]byte{c.putKey(sealingKey, "second"), c.putKey(1, "first"), c.putKey(2, "second")}
	c.start(1, "third", "first") // no node has both former secrets
	c.start(2, "third", "second")
	joined := c.join(3, "third")
	if _, err := joined.Root(1); !ais.IsKind(err, ais.Unavailable) || joined.Opened() != nil {
		t.Fatalf("the new node has keys before they are rewrapped: %v", err)
	}
	c.wantFinding(1, KeyMissing, "node 0000000000000003 cannot open the sealing key, encryption root key 1, encryption root key 2")
	c.must(c.rewrap(1))
	c.must(c.rewrap(2))
	for id := range sealed {
		c.wantWrapped(keyID(id), "third", sealed[id])
	}
	if _, err := joined.Root(1); err != nil || joined.Opened() == nil {
		t.Errorf("the new node needs a restart to open the keys: %v", err)
	}
	if all := joined.Findings(t.Context()); len(all) > 0 {
		t.Errorf("findings remain: %v", all)
	}
}

func TestRewrapWaitsForOneSecret(t *testing.T) {
	c := newRig(t, 2)
	sealed := c.putKey(1, "old")
	c.start(1, "new", "old")
	c.wantHeldBack(1, "differs from that of node 0000000000000002")
	c.start(2, "new", "old")
	c.wantFinding(1, Unconfirmed, "the change is in progress")
	c.must(c.rewrap(1))
	c.wantWrapped(1, "new", sealed)
}

func TestAChangeEndsWhenOneSecretOpensAllKeysOnAllNodes(t *testing.T) {
	c := newRig(t, 2)
	c.putKey(1, "old")
	ends := 0
	start := func(secret, former string) {
		c.start(1, secret, former).config.Changed = func() error { ends++; return nil }
	}
	start("new", "wrong")
	c.start(2, "new", "old")
	c.must(c.rewrap(1)) // it cannot open the key
	start("old", "new")
	if err := c.rewrap(1); err == nil || ends > 0 {
		t.Fatalf("while the secrets differ: got %v and %d ends, want a wait", err, ends)
	}
	start("new", "old")
	for _, want := range []int{0, 1, 1} { // the first step wraps the key
		if c.must(c.rewrap(1)); ends != want {
			t.Fatalf("got %d ends, want %d", ends, want)
		}
	}
}

func TestRewrapWaitsForAnAbsentNode(t *testing.T) {
	c := newRig(t, 2)
	sealed := c.putKey(1, "old")
	c.start(1, "new", "old")
	delete(c.rings, 2)
	c.wantHeldBack(1, "node 0000000000000002 has not confirmed")
	c.wantFinding(1, NodeSilent, "the keys of node 0000000000000002 were not checked")
	c.setState(2, cmap.Down)
	c.wantHeldBack(1, "node 0000000000000002 has not confirmed")
	c.setState(2, cmap.Out)
	c.must(c.rewrap(1))
	c.wantWrapped(1, "new", sealed)
}

func TestRewrapWaitsForTheStateOfThisStart(t *testing.T) {
	c := newRig(t, 1)
	sealed := c.putKey(1, "old")
	c.start(1, "new", "old").config.Epoch = func() ais.Epoch { return 2 }
	c.must(c.rewrap(1))
	c.wantWrapped(1, "old", sealed)
}

func TestLateRewrapChangesNothing(t *testing.T) {
	c := newRig(t, 1)
	sealed := [][]byte{c.putKey(sealingKey, "old"), c.putKey(1, "old")}
	late, view := c.start(1, "second", "old"), c.state.View()
	c.start(1, "third", "second", "old")
	c.must(c.rewrap(1))
	c.must(late.rewrap(t.Context(), view))
	for id := range sealed {
		c.wantWrapped(keyID(id), "third", sealed[id])
	}
}

// crashing commits so many commands, and fails from then on.
type crashing struct {
	*control.Memory
	left int
}

func (s *crashing) Propose(ctx context.Context, c control.Command) (ais.ControlIndex, control.Result, error) {
	if s.left--; s.left < 0 {
		return 0, control.Result{}, ais.Errorf(ais.Unavailable, "crashed")
	}
	return s.Memory.Propose(ctx, c)
}

func TestRewrapResumesAfterACrashAtEachKey(t *testing.T) {
	c := newRig(t, 1)
	sealed := [][]byte{c.putKey(sealingKey, "old"), c.putKey(1, "old"), c.putKey(2, "old")}
	for done := range sealed {
		c.start(1, "new", "old").config.State = &crashing{c.state, 1}
		if err := c.rewrap(1); (err == nil) != (done == len(sealed)-1) {
			t.Fatalf("start %d: got %v", done, err)
		}
		for id := range sealed {
			c.wantWrapped(keyID(id), map[bool]string{true: "new", false: "old"}[id <= done], sealed[id])
		}
	}
}

func TestNoKeyIsCreatedWhileSecretsDiffer(t *testing.T) {
	c := newRig(t, 2)
	changed := c.start(1, "new", "old")
	_, sealingErr := changed.Key(t.Context())
	_, _, firstErr := changed.Newest(t.Context())
	for _, err := range []error{sealingErr, firstErr, changed.AddRoot(t.Context())} {
		if !ais.IsKind(err, ais.Unavailable) || !strings.Contains(err.Error(), "differs") {
			t.Errorf("got %v, want Unavailable because the secrets differ", err)
		}
	}
	delete(c.rings, 2) // a failed node does not stop encryption
	c.must(changed.AddRoot(t.Context()))
}

func TestWhiteSpaceIsNoChangeOfTheSecret(t *testing.T) {
	c := newRig(t, 2)
	sealed := c.putKey(1, "old\n") // as the first release wrapped it
	r := c.start(1, "old\n")
	c.start(2, "old")
	if all := r.Findings(t.Context()); len(all) > 0 {
		t.Errorf("got the findings %v", all)
	}
	c.must(c.rewrap(1))
	c.wantWrapped(1, "old", sealed)
	wrapped := c.state.View().Roots()[0].Wrapped
	if c.must(c.rewrap(1)); !bytes.Equal(wrapped, c.state.View().Roots()[0].Wrapped) {
		t.Error("the key is wrapped again and again")
	}
}

func TestNodeWithoutStateDoesNotReport(t *testing.T) {
	c := newRig(t, 1)
	state := control.NewMemory(control.NewView())
	joiner := New(Config{Self: 2, State: state, Secret: Secret{Current: "old"}})
	if _, err := joiner.report(t.Context()); !ais.IsKind(err, ais.Unavailable) {
		t.Errorf("before the state arrives: got %v, want Unavailable", err)
	}

	_, _, err := state.Propose(t.Context(), control.ClusterInit{Cluster: c.state.View().Cluster().ID})
	c.must(err)
	got, err := joiner.report(t.Context())
	c.must(err)
	want, err := c.rings[1].report(t.Context())
	c.must(err)
	if !bytes.Equal(got.Fingerprint, want.Fingerprint) {
		t.Error("two nodes with the same secret have different fingerprints")
	}
}
