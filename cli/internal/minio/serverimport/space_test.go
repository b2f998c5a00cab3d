package serverimport

import (
	"testing"

	"github.com/ais/ais"
	api "github.com/ais/ais/api/client"
)

func TestSpaceNeed(t *testing.T) {
	need := spaceNeed{rooms: []api.Room{
		{Policy: "copies=3", StoredAs: "copies=3", Bytes: 970, CapacityBytes: 2000},
		{Policy: "ec=4+2", StoredAs: "ec=4+2", Bytes: 1940, CapacityBytes: 4000},
	}}
	need.add(97, "")
	need.add(388, "ec=4+2")
	var report Report
	need.describe(&report)
	if after := report.Room.AfterBytes; report.Needed != 300+600 || report.Free != 3000 || after < 679 || after > 680 || need.short() {
		t.Errorf("got %+v and %+v", report, report.Room)
	}
	need.add(1000, "")
	if err := need.check(); err != nil || !need.short() {
		t.Errorf("objects that fit under another policy: got %v, want only a note", err)
	}
	need.add(1000, "")
	if err := need.check(); !ais.IsKind(err, ais.Exhausted) {
		t.Errorf("objects that fit under no policy: got %v, want a refusal", err)
	}

	var unknown spaceNeed
	unknown.add(1<<50, "")
	if err := unknown.check(); err != nil || unknown.short() {
		t.Errorf("without a known room: got %v", err)
	}
}
