package archive

import (
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/test/jobtest"
	"github.com/ais/ais/xact/job"
)

// snapshot returns a second cluster with the objects, the remotes and the tokens that r has now.
func (r *rig) snapshot() *rig {
	twin := newRig(r.t)
	twin.objects = maps.Clone(r.objects)
	twin.needs.Remote = r.needs.Remote
	writer := r.needs.Tokens.writer
	for twin.Env.State.View().ArchiveToken(writer) < r.Env.State.View().ArchiveToken(writer) {
		twin.Apply(control.ArchiveRenew{Writer: writer})
	}
	return twin
}

func (r *rig) archive(name string) {
	r.t.Helper()
	r.add(name, ais.ArchivePending)
	r.Run(archiving(r.needs, quickRests()), jobtest.On(0), "")
	r.want(ais.ArchiveReleased, name)
}

func (r *rig) cleans(parameters ...string) bool {
	r.t.Helper()
	got := r.Run(NewClean(r.needs), jobtest.On(r.bucket("first").ID, parameters...), "")
	intact := r.bucket("first").ArchiveIntact(r.Env.State.View().Map().Generation())
	if intact != (got.Stage == job.Done) {
		r.t.Errorf("got %+v, but the bucket shows an active cleanup: %t", got, intact)
	}
	return got.Stage == job.Done
}

func (r *rig) wantStored(want ...string) {
	r.t.Helper()
	got := slices.Sorted(maps.Values(r.copies))
	if !slices.Equal(got, want) {
		r.t.Errorf("the remote has %q, want %q", got, want)
	}
}

func TestASnapshotAndItsOriginalBothSuspendTheCleanup(t *testing.T) {
	r := newRig(t)
	r.archive("first/a")
	trial := r.snapshot()
	r.archive("first/b") // within renewEvery of the last renewal
	if trial.cleans() || r.cleans() {
		t.Error("a cleanup has run in a shared archive")
	}
	r.archive("first/c")
	r.wantStored(tokenText, tokenText, "first/a", "first/b", "first/c")

	delete(r.objects, "first/a")
	if !r.cleans(ParameterForce, "true") || !r.cleans() || trial.cleans() {
		t.Error("force must resume only the cleanup of the original")
	}
	r.wantStored(tokenText, "first/b", "first/c")
}

func TestASnapshotKeepsTheCopyOfAnUploadThatItRepeats(t *testing.T) {
	r := newRig(t)
	r.archive("first/a")
	trial := r.snapshot()
	r.archive("first/b")
	begun := r.objects["first/b"]
	begun.Attributes.Archive = &ais.Archive{State: ais.ArchivePending, Class: r.state("first/b").Class, Locator: r.state("first/b").Locator}
	trial.objects["first/b"] = begun
	trial.Run(archiving(trial.needs, quickRests()), jobtest.On(0), "")
	r.wantStored(tokenText, tokenText, "first/a", "first/b", "first/b")
}

func TestRestartsAndFailedRenewalsSuspendNothing(t *testing.T) {
	r := newRig(t)
	r.archive("first/a")
	r.Apply(control.ArchiveRenew{Writer: r.needs.Tokens.writer}) // it is never written
	r.needs.Tokens = NewTokens()
	r.archive("first/b")
	if !r.cleans() {
		t.Error("the cleanup is suspended")
	}
	r.wantStored(tokenText, "first/a", "first/b")
}

func TestOnlyAnArchiveThatNoOtherClusterUsesIsEmptied(t *testing.T) {
	r := newRig(t)
	r.archive("first/a")
	trial := r.snapshot()
	r.archive("first/b")
	empty := func(r *rig) error {
		c := cleaner{r.needs, r.Env, job.NewRun(&control.Xaction{}).Task}
		r.Routes = routes(r.Env)
		return c.sweep(t.Context(), "first/first/d", nil)
	}
	if err := empty(trial); err == nil || !strings.Contains(err.Error(), "another cluster") {
		t.Errorf("got %v, want a refusal", err)
	}
	r.wantStored(tokenText, tokenText, "first/a", "first/b")
	r.cleans(ParameterForce, "true")
	if err := empty(r); err != nil {
		t.Error(err)
	}
	r.wantStored()
}
