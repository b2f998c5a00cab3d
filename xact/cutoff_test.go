package xact

import (
	"testing"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/cmap/feature"
	"github.com/ais/ais/xact/cutoff"
)

func (r *rig) startWithCutoff(id, key string) {
	r.t.Helper()
	q := deleteIn("one", "x")
	q.Key = key
	x, err := New(r.state.View(), q, id, r.wall())
	if err != nil {
		r.t.Fatal(err)
	}
	cutoff.Cutoff{Stamp: ais.MakeStamp(1, 1, 1, uint64(id[0]))}.Record(x)
	r.propose(control.XactionCreate{Xaction: *x})
}

func TestOnlyARetrySharesAnEarlierCutoff(t *testing.T) {
	r := newRig(t, 1)
	r.startWithCutoff("a", "")
	r.startWithCutoff("b", "")
	r.startWithCutoff("c", "another request")
	r.tell()
	r.want("a retry and a new request", "a assigned 1, b duplicate, c pending")
}

func TestANodeThatWouldIgnoreACutoffGetsNoSuchJob(t *testing.T) {
	k, _ := Lookup(DeletePrefix)
	for level, want := range map[uint32]bool{feature.Cutoffs - 1: false, feature.Cutoffs: true} {
		r := runner{beat: &Beat{Kinds: []string{DeletePrefix}, Limits: Limits{Tasks: 1, Memory: 1 << 30}}, node: &cmap.Node{Versions: cmap.Versions{Command: level}}}
		if got := r.takes(demand{kind: k, cutoff: true}); got != want || !r.takes(demand{kind: k}) {
			t.Errorf("a node of level %d takes a job with a cutoff: %t, want %t, and it must take one without", level, got, want)
		}
	}
}
