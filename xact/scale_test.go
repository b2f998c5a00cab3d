package xact

import (
	"fmt"
	"testing"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/cmap/control"
)

// BenchmarkTimingDecision measures a scheduler decision that finds nothing to do, which examines everything, for 1,000
// targets of 12 disks. Every target reports 16 candidates and the parts of three jobs, and no runner has room
// for the 1,000 pending jobs.
func BenchmarkTimingDecision(b *testing.B) {
	const targets, limit = 1000, 10 * time.Millisecond
	state := control.NewMemory(control.NewView())
	propose := func(c control.Command) control.Result {
		_, r, err := state.Propose(b.Context(), c)
		if err != nil {
			b.Fatal(err)
		}
		return r
	}
	propose(control.ClusterInit{Cluster: 1, HashSeed: 1})
	var buckets []ais.BucketID
	for i := range targets {
		propose(control.NodeJoin{Node: cmap.Node{ID: ais.NodeID(i + 1), Seat: ais.SeatID(i + 1), Roles: ais.RoleTarget, Weight: 100, Epoch: 1,
			Zone: fmt.Sprint("z", i%10), Versions: cmap.Versions{Command: control.Level}}})
		buckets = append(buckets, propose(control.BucketCreate{Bucket: ais.Bucket{Name: fmt.Sprint("bucket-", i), Policy: "copies=2"}}).Bucket.ID)
		propose(control.XactionCreate{Xaction: control.Xaction{ID: fmt.Sprint("j", i), Kind: DeletePrefix, Scope: control.XactionScope{Bucket: buckets[i]}}})
	}
	propose(control.ClusterLevel{Level: control.Level})
	s := NewScheduler(0, func() string { return "new" })
	parted := []string{Inspect, Rebuild, Vacuum}
	for _, kind := range parted {
		x := propose(control.XactionCreate{Xaction: control.Xaction{ID: kind, Kind: kind, Parameters: map[string]string{"automatic": "true"}}}).Xaction
		propose(control.XactionUpdate{ID: kind, Revision: x.Revision, State: control.XactionRunning, Time: 1})
	}
	for i := range targets {
		id := ais.NodeID(i + 1)
		beat := &Beat{Node: id, Kinds: []string{Convert, CopyBucket, DeletePrefix, EC, Expire, Inspect, Rebuild, Vacuum}}
		for _, kind := range parted {
			if beat.Jobs = append(beat.Jobs, Report{ID: kind, Stage: Done}); i == targets-1 { // only the last part keeps the job running
				beat.Candidates = append(beat.Candidates, Candidate{Kind: kind, Scope: control.XactionScope{Target: id}})
			}
		}
		for j := range 16 {
			beat.Candidates = append(beat.Candidates, Candidate{Kind: EC, Scope: control.XactionScope{Bucket: buckets[(i+j)%targets]}, Detected: int64(i)})
		}
		s.Beat(0, beat)
	}
	const rounds = 20
	decide := func() {
		if c := s.Next(0, 1, state.View()); c != nil {
			b.Fatalf("got %+v, want no command", c)
		}
	}
	decide() // compares each new job with the earlier ones, once
	for b.Loop() {
		fastest := time.Hour
		for range rounds {
			began := time.Now()
			decide()
			fastest = min(fastest, time.Since(began))
		}
		if b.ReportMetric(fastest.Seconds()*1000, "ms/decision"); fastest > limit {
			b.Errorf("a decision takes %s, want at most %s", fastest, limit)
		}
	}
}
