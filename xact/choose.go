package xact

import (
	"cmp"
	"math"
	"slices"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/cmap/feature"
	"github.com/ais/ais/xact/job"
)

// runner is a node that can be given a job, as it was heard last.
type runner struct {
	beat  *Beat
	node  *cmap.Node
	given []given // what it has by the register
}

// pool is the runners at one decision.
type pool struct {
	view *control.View
	m    *cmap.Map
	all  []runner // by id

	weight     float64            // of all members
	zoneWeight map[string]float64 // of the members in each zone
	chosen     map[demand]*runner // earlier answers of choose; nil: nobody takes such a job
}

// demand is all that the choice of a runner depends on.
type demand struct {
	kind     *job.Kind
	lane     lane
	queue    Queue
	failedOn ais.NodeID
	cutoff   bool // the runner must obey one
}

// pool collects the nodes that can be given something now.
func (s *Scheduler) pool(now ais.Instant, v *control.View) *pool {
	nodes := v.Map().Nodes()
	p := &pool{view: v, m: v.Map(), all: make([]runner, 0, len(s.heard)), zoneWeight: map[string]float64{}, chosen: map[demand]*runner{}}
	for i := range nodes {
		n := &nodes[i]
		if n.Member() {
			p.weight += float64(n.Weight)
			p.zoneWeight[n.Zone] += float64(n.Weight)
		}
		if h := s.heard[n.ID]; h != nil && n.State == cmap.Alive && now-h.at <= ais.Instant(LostAfter) {
			p.all = append(p.all, runner{beat: h.beat, node: n})
		}
	}
	for _, x := range v.Xactions() {
		if x.Node == 0 || x.State.Finished() {
			continue
		}
		k, ok := Lookup(x.Kind)
		if r := p.find(x.Node); r != nil && ok {
			r.given = append(r.given, given{k, laneOf(p.m, x), QueueOf(v, x)})
		}
	}
	return p
}

func (p *pool) find(id ais.NodeID) *runner {
	i, ok := slices.BinarySearchFunc(p.all, id, func(r runner, id ais.NodeID) int { return cmp.Compare(r.node.ID, id) })
	if !ok {
		return nil
	}
	return &p.all[i]
}

// shortage says why no runner takes a job.
func (p *pool) shortage(x *control.Xaction) string {
	switch {
	case x.Scope.Target != 0 && p.find(x.Scope.Target) == nil:
		return "waits for node " + x.Scope.Target.String() + " to return"
	case x.Scope.Target != 0:
		return "waits for earlier jobs on node " + x.Scope.Target.String()
	case len(p.all) == 0:
		return "waits for a target or worker to report to the primary"
	case hasCutoff(x) && !slices.ContainsFunc(p.all, func(r runner) bool { return r.obeysCutoffs() }):
		return "waits for an upgraded target or worker"
	}
	return "waits for a node with room under jobs.tasks and jobs.memory"
}

// given is a job that a runner has.
type given struct {
	kind  *job.Kind
	lane  lane
	queue Queue
}

// lane is what must not starve another: a flood of jobs about one bucket, or about the disks of one zone.
type lane struct {
	bucket ais.BucketID
	zone   string
}

func laneOf(m *cmap.Map, x *control.Xaction) lane {
	l := lane{bucket: x.Scope.Bucket}
	if x.Scope.Target == 0 {
		return l
	}
	if n, ok := m.Node(x.Scope.Target); ok {
		l.zone = n.Zone
	}
	return l
}

// places is how many of its places a runner has given away: one holds up to Batch jobs of a kind and a lane, which it
// does one behind the other. Jobs about its own volumes take none: they must be done, and nobody else can.
func (r *runner) places() (taken int) {
	batches := map[given]int{}
	for _, g := range r.given {
		if g.kind.Scope.Local() || g.kind.Urgent {
			continue
		}
		if batches[g]%g.kind.Batch == 0 {
			taken++
		}
		batches[g]++
	}
	return taken
}

// takes reports whether a runner can do a job now: it knows the kind, and it has room.
func (r *runner) takes(d demand) bool {
	k := d.kind
	if !slices.Contains(r.beat.Kinds, k.Name) || d.cutoff && !r.obeysCutoffs() {
		return false
	}
	memory, alike, queued := k.Memory, 0, runner{}
	for _, g := range r.given {
		if memory += g.kind.Memory; g.kind == k {
			alike++
		}
		if g.queue == d.queue {
			queued.given = append(queued.given, g)
		}
	}
	if k.Scope.Local() {
		return alike < k.Batch
	}
	if len(queued.given) == 0 { // other queues must not keep all of this one waiting
		memory = k.Memory
	}
	queued.given = append(queued.given, given{k, d.lane, d.queue})
	return k.Urgent || memory <= r.beat.Limits.Memory && queued.places() <= r.beat.Limits.Tasks
}

func (r *runner) obeysCutoffs() bool { return r.node.Versions.Command >= feature.Cutoffs }

// choose picks the runner for a job; nil if nobody takes it now.
func (p *pool) choose(k *job.Kind, x *control.Xaction) *runner {
	d := demand{kind: k, queue: QueueOf(p.view, x), cutoff: hasCutoff(x)}
	if x.Scope.Target != 0 {
		if r := p.find(x.Scope.Target); r != nil && r.takes(d) {
			return r
		}
		return nil
	}
	if k.Batch > 1 { // only then do jobs of one lane share a place
		d.lane = laneOf(p.m, x)
	}
	if p.best(d) == nil {
		return nil
	}
	d.failedOn = CheckpointOf(x).Last
	return p.best(d)
}

// best ranks those that take a job: first one on which it has not just failed, then the fastest at that kind by what was
// measured (within a factor of two all are alike, and who has done none yet counts as fast as the best, so that it is
// tried), then the one with the least load, then the nearest to the data.
func (p *pool) best(d demand) (first *runner) {
	if r, known := p.chosen[d]; known {
		return r
	}
	var able []*runner
	fastest := 0.0
	for i := range p.all {
		if r := &p.all[i]; r.takes(d) {
			able = append(able, r)
			fastest = max(fastest, r.beat.Speeds[d.kind.Name].PerSecond())
		}
	}
	var lowest [5]float64
	for _, r := range able {
		rank := [5]float64{boolean(r.node.ID == d.failedOn), boolean(r.beat.Limits.Tasks == 0), -class(r, d.kind, fastest), r.load(), -p.near(r)}
		if first == nil || slices.Compare(rank[:], lowest[:]) < 0 {
			first, lowest = r, rank
		}
	}
	p.chosen[d] = first
	return first
}

func boolean(b bool) float64 {
	if b {
		return 1
	}
	return 0
}

// class is how fast a runner is, in powers of two.
func class(r *runner, k *job.Kind, best float64) float64 {
	speed := r.beat.Speeds[k.Name].PerSecond()
	if speed == 0 {
		speed = best
	}
	if speed == 0 {
		return 0
	}
	return math.Floor(math.Log2(speed))
}

// load is how busy a runner is, in quarters: by its processors, or by the places that it has given away.
func (r *runner) load() float64 {
	return math.Floor(4 * max(r.beat.Load, float64(r.places())/float64(max(r.beat.Limits.Tasks, 1))))
}

// near is how much of what the cluster holds is near a runner, in tenths of all: on the targets that it prefers, or else in
// its zone. What lies on itself counts twice.
func (p *pool) near(r *runner) float64 {
	here := p.zoneWeight[r.node.Zone]
	if len(r.beat.Prefers) > 0 {
		here = 0
		for _, id := range r.beat.Prefers {
			if n, ok := p.m.Node(id); ok && n.Member() {
				here += float64(n.Weight)
			}
		}
	}
	if r.node.Member() {
		here += float64(r.node.Weight)
	}
	if p.weight == 0 {
		return 0
	}
	return math.Round(10 * here / p.weight)
}

// Preferred are the targets that a runner is near to: those of its zone.
func Preferred(m *cmap.Map, id ais.NodeID) (near []ais.NodeID) {
	n, ok := m.Node(id)
	if !ok {
		return nil
	}
	for _, t := range m.Members() {
		if t.Zone == n.Zone {
			near = append(near, t.ID)
		}
	}
	return near
}
