package restapi_test

import (
	"net/http"
	"testing"

	"github.com/ais/ais/cmap/links"
	"github.com/ais/ais/target/tolerance"
)

func TestStatusAndOKToStopReadTheLinks(t *testing.T) {
	s := startSurveyed(t, "copies=2", tolerance.Bucket{}, outcome{})
	stop := "/v1/cluster/ok-to-stop?node=" + nodeB.String()
	s.fleet.heard.Links = []links.Link{{From: nodeA, To: nodeB, Epoch: 3, State: links.Slow, BytesPerSecond: 1_250_000}}
	s.wantReply(t, "GET", "/v1/cluster", "", http.StatusOK, "is slow: a probe got 10.0 Mbit/s")
	s.wantReply(t, "GET", "/v1/cluster", "", http.StatusOK, `"state":"ok"`)
	s.wantReply(t, "GET", stop+"&mountpath=/data", "", http.StatusOK, `"ok":true`)

	s.fleet.heard.Links = []links.Link{{From: nodeA, To: nodeB, Epoch: 3, State: links.Stalled}}
	s.wantReply(t, "GET", "/v1/cluster", "", http.StatusOK, `"state":"degraded"`)
	s.wantReply(t, "GET", "/v1/cluster", "", http.StatusOK, "Check the MTU")
	s.wantReply(t, "GET", stop+"&mountpath=/data", "", http.StatusOK, `"verdict":"unsafe","reasons":["the link from`)
	s.wantReply(t, "GET", stop, "", http.StatusOK, `"ok":true`) // stopping one end is a remedy
}
