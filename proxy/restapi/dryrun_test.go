package restapi_test

import (
	"net/http"
	"testing"

	"github.com/ais/ais/target/tolerance"
)

func TestDryRunOfANodeChangeStatesTheCostAndChangesNothing(t *testing.T) {
	one := tolerance.Failures{Nodes: 1, Disks: 1}
	s := startSurveyed(t, "copies=2", tolerance.Bucket{Now: one, Promised: one}, outcome{Bucket: tolerance.Bucket{Promised: one}})
	route, before := "/v1/cluster/nodes/"+nodeB.String(), s.state.View().Map().Version()
	s.wantReply(t, "POST", route+"/maintenance?dry_run=true", "", http.StatusOK, "survives the loss of 0 more nodes")
	s.wantReply(t, "POST", route+"/decommission?dry_run=true", "", http.StatusPreconditionFailed, "")
	s.wantReply(t, "POST", route+"/decommission?dry_run=true&force=true", "", http.StatusOK, "drops from 1 node to 0")
	s.wantReply(t, "POST", route+"/maintenance?dry_run=perhaps", "", http.StatusBadRequest, "dry_run")
	s.wantReply(t, "POST", route+"/forget?dry_run=true", "", http.StatusBadRequest, "dry_run")
	if after := s.state.View().Map().Version(); after != before {
		t.Errorf("the map went from version %d to %d", before, after)
	}
}

func TestDryRunOfADiskChangeStatesTheCostAndChangesNothing(t *testing.T) {
	s := startSurveyed(t, "ec=2+1", tolerance.Bucket{Coded: true})
	route, disk := "/v1/nodes/"+nodeB.String()+"/mountpaths/", `{"path": "/data"}`
	s.wantReply(t, "POST", route+"detach?dry_run=true", disk, http.StatusPreconditionFailed, "the last disk in service")
	s.fleet.spare = true
	s.wantReply(t, "POST", route+"detach?dry_run=true", disk, http.StatusPreconditionFailed, "would lose data")
	s.wantReply(t, "POST", route+"disable?dry_run=true", disk, http.StatusOK, "survives fewer disk failures")
	s.wantReply(t, "POST", route+"disable?dry_run=true", `{"path": "/typo"}`, http.StatusNotFound, "/typo")
	s.wantReply(t, "POST", route+"attach?dry_run=true", disk, http.StatusBadRequest, "only for detach and disable")
	s.wantReply(t, "POST", route+"detach?dry_run=true", `{"path": "/data", "force": true}`, http.StatusBadRequest, "without force")
	if len(s.fleet.disks) > 0 {
		t.Errorf("the node was told %q", s.fleet.disks)
	}
}
