package xact

import (
	"testing"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/xact/job"
)

// TestChoose goes down the order by which a runner is chosen: in each case all that stands above is alike.
func TestChoose(t *testing.T) {
	speed := func(perSecond int64) map[string]Speed {
		return map[string]Speed{DeletePrefix: {Objects: perSecond, Seconds: 1}}
	}
	for _, test := range []struct {
		what   string
		change func(r *rig)
		want   ais.NodeID
	}{
		{"all alike: the first", func(*rig) {}, 1},
		{"one does not know the kind", func(r *rig) { r.beats[1].Kinds = []string{Vacuum} }, 2},
		{"one has no free place", func(r *rig) { r.beats[1].Limits.Tasks = 0 }, 2},
		{"one has too little memory", func(r *rig) { r.beats[1].Limits.Memory = 1 << 20 }, 2},
		{"it has just failed on one", func(r *rig) {
			r.tell()
			r.report("j", Broken, "", "no room")
			r.beats[1].Speeds = speed(1000)
			r.now += backoffMax
		}, 2},
		{"one is four times as fast, and has more to do", func(r *rig) {
			r.beats[1].Speeds, r.beats[2].Speeds, r.beats[3].Speeds = speed(100), speed(100), speed(400)
			r.beats[3].Load = 0.5
		}, 3},
		{"one has done none yet, the others are slow", func(r *rig) {
			r.beats[1].Speeds, r.beats[2].Speeds = speed(100), speed(400)
		}, 2},
		{"a little faster is no reason, less load is one", func(r *rig) {
			r.beats[1].Speeds, r.beats[2].Speeds, r.beats[3].Speeds = speed(120), speed(100), speed(100)
			r.beats[1].Load, r.beats[2].Load = 0.9, 0.5
		}, 3},
		{"one is nearer to the data: most of them lie in its zone", func(r *rig) {
			r.propose(control.NodeWeight{Changes: []cmap.WeightChange{{ID: 2, Weight: 1000}}})
		}, 2},
	} {
		t.Run(test.what, func(t *testing.T) {
			r := newRig(t, 3)
			r.propose(control.NodeZone{ID: 2, Zone: "a"}) // as the others
			r.start("j", deleteIn("one", "x"))
			test.change(r)
			r.tell()
			if x := r.job("j"); x.Node != test.want {
				t.Errorf("got node %d, want %d", x.Node, test.want)
			}
		})
	}
}

func TestPlaces(t *testing.T) {
	many := &job.Kind{Name: "many", Batch: 4}
	one := &job.Kind{Name: "one", Batch: 1}
	a, b := lane{bucket: 1}, lane{bucket: 2}
	for _, test := range []struct {
		given []given
		want  int
	}{
		{nil, 0},
		{[]given{{one, a, Queue{}}, {one, a, Queue{}}}, 2},
		{[]given{{many, a, Queue{}}, {many, a, Queue{}}, {many, a, Queue{}}, {many, a, Queue{}}}, 1},
		{[]given{{many, a, Queue{}}, {many, a, Queue{}}, {many, a, Queue{}}, {many, a, Queue{}}, {many, a, Queue{}}}, 2},
		{[]given{{many, a, Queue{}}, {many, b, Queue{}}, {one, a, Queue{}}}, 3},
	} {
		if got := (&runner{given: test.given}).places(); got != test.want {
			t.Errorf("%d jobs: %d places, want %d", len(test.given), got, test.want)
		}
	}
}
