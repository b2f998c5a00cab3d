package xact

import (
	"cmp"
	"encoding/json"
	"fmt"
	"slices"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/xact/job"
	"github.com/ais/ais/xact/vacuum"
)

// Skipped is the stage of a part that was not finished when its job ended.
const Skipped Stage = "skipped"

const (
	// returnGrace is how long a job waits for a target that went down in the middle of its part.
	returnGrace = time.Minute
	// recordedBytes bounds the parts in the record of a finished job. Failed and skipped parts come first.
	recordedBytes = 8 << 10
)

// Part is one target's share of a partitioned job.
type Part struct {
	Node    ais.NodeID `json:"node"`
	Stage   Stage      `json:"stage"`
	Objects int64      `json:"objects,omitempty"`
	Bytes   int64      `json:"bytes,omitempty"`
	Started int64      `json:"started,omitempty"` // Unix milliseconds
	Ended   int64      `json:"ended,omitempty"`
	Why     string     `json:"why,omitempty"` // its error, or what it waits for
}

// recordedParts is the checkpoint of a finished partitioned job.
type recordedParts struct {
	Checkpoint
	Parts []Part `json:"parts,omitempty"`
}

// InParts reports whether the targets do a job side by side. A job of a partitioned kind that an earlier release
// has leased to one node stays there until it is pending again.
func InParts(x *control.Xaction) bool {
	if x.Node != 0 || x.Started == 0 || x.State == control.XactionPending {
		return false
	}
	k, ok := Lookup(x.Kind)
	return ok && k.Way == job.Partitioned
}

// TakesPart reports whether a node has a part in a partitioned job.
func TakesPart(x *control.Xaction, n *cmap.Node) bool {
	return n.IsTarget() && (n.State != cmap.Out || vacuum.Erases(x)) && (x.Scope.Target == 0 || x.Scope.Target == n.ID)
}

// RecordedParts returns the parts that the record of a finished job holds.
func RecordedParts(x *control.Xaction) []Part {
	var r recordedParts
	if json.Unmarshal([]byte(x.Progress.Checkpoint), &r) != nil {
		return nil
	}
	return r.Parts
}

// Tally is the state of a running partitioned job.
type Tally struct {
	Parts    []Part
	Progress control.Progress // the sum of the parts
	Left     int64
	First    string
}

// NewTally adds up the parts of a job. heard returns the last heartbeat of a node, or nil. The job has no total while an
// unfinished part has none, because the sum would rise as the targets begin.
func NewTally(m *cmap.Map, x *control.Xaction, heard func(ais.NodeID) *Beat) (t Tally) {
	measured := true
	for _, n := range m.Targets() {
		if !TakesPart(x, n) {
			continue
		}
		r := reportOf(heard(n.ID), x.ID)
		p := Part{Node: n.ID, Stage: cmp.Or(r.Stage, Waiting), Objects: r.Progress.Objects, Bytes: r.Progress.Bytes,
			Started: r.Started, Ended: r.Ended, Why: cmp.Or(r.Error, r.Why)}
		switch {
		case ended(p.Stage):
		case n.Still():
			p.Stage, p.Why = Waiting, "the node is "+n.State.String()
		case r.ID == "":
			p.Why = "the node has not reported yet"
		}
		t.Parts, t.Left, t.First = append(t.Parts, p), t.Left+r.Left, cmp.Or(t.First, r.First)
		t.Progress.Objects, t.Progress.ObjectsTotal = t.Progress.Objects+p.Objects, t.Progress.ObjectsTotal+r.Progress.ObjectsTotal
		t.Progress.Bytes, t.Progress.BytesTotal = t.Progress.Bytes+p.Bytes, t.Progress.BytesTotal+r.Progress.BytesTotal
		measured = measured && (ended(p.Stage) || r.Progress.ObjectsTotal+r.Progress.BytesTotal > 0)
	}
	if !measured {
		t.Progress.ObjectsTotal = 0
		t.Progress.BytesTotal = 0
	}
	return t
}

// Final returns what the record of the job keeps when it ends now. An automatic job keeps only its failed parts.
func (t Tally) Final(x *control.Xaction) *control.Progress {
	rank := func(p Part) int { return slices.Index([]Stage{Hopeless, Skipped, Done}, p.Stage) }
	parts := slices.Clone(t.Parts)
	for i := range parts {
		if p := &parts[i]; !ended(p.Stage) {
			p.Stage = Skipped
		}
		parts[i].Why = cut(parts[i].Why)
	}
	slices.SortStableFunc(parts, func(a, b Part) int { return rank(a) - rank(b) })
	record, size := recordedParts{Checkpoint: Checkpoint{Left: t.Left, First: cut(t.First)}}, 0
	for _, p := range parts {
		if size += len(mustJSON(p)); size > recordedBytes || job.Automatic(x) && p.Stage != Hopeless {
			break
		}
		record.Parts = append(record.Parts, p)
	}
	slices.SortFunc(record.Parts, func(a, b Part) int { return cmp.Compare(a.Node, b.Node) })
	final := t.Progress
	if job.InSecondPhase(x) { // the report of a node that has died since the first phase may be lost
		final.Objects = max(final.Objects, x.Progress.Objects)
		final.Bytes = max(final.Bytes, x.Progress.Bytes)
	}
	final.Checkpoint = mustJSON(record)
	return &final
}

func ended(s Stage) bool { return s == Done || s == Hopeless }

func reportOf(b *Beat, id string) Report {
	for i := 0; b != nil && i < len(b.Jobs); i++ {
		if b.Jobs[i].ID == id {
			return b.Jobs[i]
		}
	}
	return Report{}
}

// finish ends a partitioned job once every part that it waits for has ended. Its progress stays out of the Raft log until then.
// A job with two phases enters the second instead.
func (s *Scheduler) finish(now ais.Instant, v *control.View, k *job.Kind, x *control.Xaction) *control.XactionUpdate {
	m, finished := v.Map(), 0
	nodes := m.Nodes()
	for i := range nodes {
		n := &nodes[i]
		if !TakesPart(x, n) {
			continue
		}
		switch done, needed := s.partState(now, m, k, x, n); {
		case done:
			finished++
		case needed:
			return nil
		}
	}
	if finished == 0 {
		return nil
	}
	t := NewTally(m, x, s.lastBeat)
	u := &control.XactionUpdate{State: control.XactionCompleted, Progress: t.Final(x)}
	if failed := slices.DeleteFunc(t.Parts, func(p Part) bool { return p.Stage != Hopeless }); len(failed) > 0 {
		u.State, u.Error = control.XactionFailed, fmt.Sprintf("node %s: %s", failed[0].Node, cut(failed[0].Why))
		if len(failed) > 1 {
			u.Error += fmt.Sprintf(" (it failed on %d nodes)", len(failed))
		}
	} else if x.Parameters[job.ParameterPhased] != "" && !job.InSecondPhase(x) {
		u.State = control.XactionRunning
		u.Progress.Checkpoint = job.SecondPhaseCheckpoint
	}
	return u
}

// partState reports whether a target's part has ended, and whether the job has to wait for it.
func (s *Scheduler) partState(now ais.Instant, m *cmap.Map, k *job.Kind, x *control.Xaction, n *cmap.Node) (done, needed bool) {
	beat := s.lastBeat(n.ID)
	r := reportOf(beat, x.ID)
	done = ended(r.Stage)
	if k.BySlot { // the targets that are alive are the homes of all slots
		return done && r.Map == m.Version() && r.SecondPhase == job.InSecondPhase(x), n.State == cmap.Alive
	}
	if done && job.Automatic(x) && !n.Still() { // the target resumes its part for work that it has found since
		done = !slices.ContainsFunc(beat.Candidates, func(c Candidate) bool { return c.Kind == x.Kind })
	}
	mayReturn := r.Stage == Working && now-s.heard[n.ID].at < ais.Instant(returnGrace)
	return done, !n.Still() || x.Scope.Target != 0 || mayReturn || vacuum.Erases(x)
}

func (s *Scheduler) lastBeat(id ais.NodeID) *Beat {
	if h := s.heard[id]; h != nil {
		return h.beat
	}
	return nil
}
