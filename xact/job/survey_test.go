package job_test

import (
	"testing"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/xact/job"
)

func TestTheRecordOfALargeClusterIsBounded(t *testing.T) {
	s := job.Survey{Objects: 123}
	for i := range int64(1000) {
		s.Shares = append(s.Shares, job.Share{Node: ais.NodeID(i + 1), Stage: job.Working, Objects: 1e6, Bytes: 1e12 + i, Started: 1.7e12})
	}
	p := s.Final(control.XactionCompleted, 1.8e12)
	if err := control.Check(control.XactionUpdate{ID: "g1", State: control.XactionCompleted, Progress: p}); err != nil {
		t.Fatal(err)
	}
	got := job.Recorded(&control.Xaction{Progress: *p})
	if n := len(got.Shares); got.Objects != 123 || n < 90 || got.Shares[0].Node != ais.NodeID(1001-n) {
		t.Errorf("got %d objects and %d shares from %+v on; want the total, and about 100 targets that moved most", got.Objects, n, got.Shares[0])
	}
}
