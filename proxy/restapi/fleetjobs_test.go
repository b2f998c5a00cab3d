package restapi_test

import (
	"reflect"
	"strings"
	"testing"
	"time"

	"github.com/ais/ais"
	api "github.com/ais/ais/api/client"
	"github.com/ais/ais/proxy/restapi"
)

func TestAStoppedRebalanceNeverChanges(t *testing.T) {
	s := start(t)
	c, ctx := s.client(t, rootKey, rootSecret), t.Context()
	x, err := c.StartXaction(ctx, api.XactionStart{Kind: "rebalance"})
	if err != nil {
		t.Fatal(err)
	}
	v, began := s.state.View().Map().Version(), time.UnixMilli(1700000000000)
	report := func(id ais.NodeID, status restapi.RebalanceStatus) {
		s.fleet.mu.Lock()
		defer s.fleet.mu.Unlock()
		s.fleet.parts[id] = map[ais.MapVersion]restapi.RebalanceStatus{v: status}
	}
	report(nodeA, restapi.RebalanceStatus{ObjRcv: 30, SlotsTotal: 100, SlotsDone: 50, Start: began, Err: "no source"})
	report(nodeB, restapi.RebalanceStatus{ObjSent: 30, Start: began, End: began})
	if x, err = c.Xaction(ctx, x.ID); err != nil || x.EstimatedEnd != nil || !strings.Contains(x.Waiting, "no source") {
		t.Errorf("blocked: got %+v, %v; want the reason and no estimated end", x, err)
	}
	stopped, err := c.StopXaction(ctx, x.ID)
	if err != nil || stopped.Objects != 30 || stopped.Percent != 50 || stopped.Parts[1].ObjectsSent != 30 || stopped.Parts[1].State != "aborted" {
		t.Fatalf("stopped: got %+v, %v; want the figures so far", stopped, err)
	}
	report(nodeA, restapi.RebalanceStatus{ObjRcv: 99, Start: began})
	report(nodeB, restapi.RebalanceStatus{}) // it has restarted
	if later, err := c.Xaction(ctx, x.ID); err != nil || !reflect.DeepEqual(later, stopped) {
		t.Errorf("later: got %+v, %v; want %+v", later, err, stopped)
	}
}
