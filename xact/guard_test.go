package xact

import (
	"context"
	"testing"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/xact/job"
)

// TestGuard: the newest token acts, an older one does not, and a new runner waits until what the old one has begun here
// is over.
func TestGuard(t *testing.T) {
	r, ctx := newRig(t, 2), t.Context()
	r.start("j", deleteIn("one", "x"))
	r.tell()
	g := NewGuard(r.state)
	old := job.Pass{Job: "j", Token: r.job("j").Token}
	under, leave, err := g.Enter(ctx, old)
	if err != nil {
		t.Fatal(err)
	}
	r.report("j", Broken, "", "no room")
	r.now += backoffMax
	if _, _, err := g.Enter(ctx, old); !ais.IsKind(err, ais.Precondition) {
		t.Errorf("between two runners: got %v, want it refused", err)
	}
	r.tell()
	fresh := job.Pass{Job: "j", Token: r.job("j").Token}
	if fresh.Token <= old.Token {
		t.Fatalf("tokens: %d, then %d", old.Token, fresh.Token)
	}
	fenced := make(chan error, 1)
	go func() { fenced <- g.Fence(ctx, fresh) }()
	<-under.Done() // the old runner's act is told to end
	select {
	case err := <-fenced:
		t.Fatalf("fenced while the old runner acts: %v", err)
	case <-time.After(time.Millisecond):
	}
	leave()
	if err := <-fenced; err != nil {
		t.Errorf("fence: %v", err)
	}
	if _, _, err := g.Enter(ctx, old); !ais.IsKind(err, ais.Precondition) {
		t.Errorf("the old runner awake again: got %v, want it refused", err)
	}
	if err := g.Fence(ctx, old); !ais.IsKind(err, ais.Precondition) {
		t.Errorf("the old runner fences: got %v, want it refused", err)
	}
	under, leave, err = g.Enter(ctx, fresh)
	if err != nil {
		t.Fatal(err)
	}
	r.propose(control.XactionUpdate{ID: "j", Revision: r.job("j").Revision, State: control.XactionAborted})
	g.Changed(r.state.View())
	<-under.Done()
	leave()
	if _, _, err := g.Enter(ctx, fresh); !ais.IsKind(err, ais.Precondition) {
		t.Errorf("of a job that was stopped: got %v, want it refused", err)
	}
}

// TestGuardBehind: an owner that has not heard of a token yet waits for it.
func TestGuardBehind(t *testing.T) {
	r := newRig(t, 1)
	r.start("j", deleteIn("one", "x"))
	g := NewGuard(r.state)
	next := job.Pass{Job: "j", Token: uint64(r.state.View().Index()) + 1}
	short, cancel := context.WithTimeout(t.Context(), time.Millisecond)
	defer cancel()
	if _, _, err := g.Enter(short, next); err == nil || short.Err() == nil {
		t.Errorf("a token that is not known: got %v, want it to wait", err)
	}
	entered := make(chan error, 1)
	go func() {
		_, leave, err := g.Enter(t.Context(), next)
		if err == nil {
			leave()
		}
		entered <- err
	}()
	r.tell()
	if err := <-entered; err != nil {
		t.Errorf("once it is known: %v", err)
	}
}
