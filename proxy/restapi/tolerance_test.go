package restapi_test

import (
	"net/http"
	"testing"

	"github.com/ais/ais/target/tolerance"
)

func TestAuditFailsWhileShardsCouldBeSpreadBetter(t *testing.T) {
	one := tolerance.Failures{Nodes: 1, Disks: 1}
	s := startSurveyed(t, "ec=2+1", tolerance.Bucket{Now: one, Promised: one, Improvable: func() int { return 3 }})
	s.wantReply(t, "GET", "/v1/cluster/audit", "", http.StatusOK, "bucket photos has 3 coded sets whose shards are missing or could be spread better")
}

func TestAuditFailsForAnyBucketBelowItsPromise(t *testing.T) {
	s := startSurveyed(t, "copies=3", tolerance.Bucket{Now: tolerance.Failures{Nodes: 1, Disks: 1}, Promised: tolerance.Failures{Nodes: 1, Disks: 2}})
	s.wantReply(t, "GET", "/v1/cluster/audit", "", http.StatusOK, `"proven":false`)
}
