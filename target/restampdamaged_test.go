package target

import (
	"testing"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/disk"
)

// Node 1 stands in for node 2, and has the only intact payload. No replica is in sync afterwards, so the home gives the
// record a new version stamp, and finds the damage when it sends the payload to node 2.
func TestDamagedPayloadIsRepairedWhenItsRecordGetsANewStamp(t *testing.T) {
	list := func(s *script) {
		page, err := s.nodes[3].target.list(s.ctx, s.Newest().Version(), &ais.ListRequest{Bucket: s.b, Limit: 10})
		if err != nil || len(page.Entries) != 1 {
			s.t.Fatalf("got %+v, %v, want only %s", page, err, s.key)
		}
	}
	for name, meet := range map[string]func(*script){
		"by a read":     func(s *script) { s.wantValue("only on one", 3) },
		"by a listing":  list,
		"by a backfill": func(s *script) { s.settleMap() },
		"after an inspection that could not repair it": func(s *script) {
			s.nodes[1].crash(disk.KeepAll)
			q := InspectRequest{Since: time.Now().Add(time.Hour).UnixMilli(), All: true, Bandwidth: func() int64 { return 0 }}
			_ = s.nodes[3].target.Inspect(s.ctx, q, &toldProgress{}) // node 1 does not answer
			s.revive(1)
			list(s)
		},
	} {
		t.Run(name, func(t *testing.T) {
			runScript(t, 3, 2, func(s *script) {
				s.kill(2)
				s.fill(false)
				s.rotLastWrite(3, 3, 300<<10)
				s.nodes[3].crash(disk.KeepAll)
				s.nodes[1].crash(disk.KeepAll)
				s.setState(cmap.Down, 1, 3)
				s.revive(2)
				s.revive(1)
				s.revive(3)
				s.await("the slot is taken over", time.Minute, s.nodes[3].target.AllReady)
				meet(s)
				s.settleMap()
				s.wantConverged("only on one", 3, 2)
			})
		})
	}
}
