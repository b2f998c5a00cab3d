package claims

import (
	"testing"

	"github.com/ais/ais/cmap"
)

func TestMirrorNeedsNoBackfillOnceItsNodeIsReplaced(t *testing.T) {
	maps := newTables()
	settled := maps.after(maps.empty, change{verb: "join"}, change{verb: "join", node: 1}, change{verb: "settle"})
	alone := maps.after(settled, change{"set", 1, cmap.Out})
	replaced := maps.after(alone, change{verb: "join", node: 2})
	for c, want := range map[*cluster]bool{alone: true, replaced: false} {
		disks := []Disk{{Readable: true, Claim: inSyncClaim()}, {Readable: true, Position: 1}}
		mirror := Judge(Facts{Map: c.Map, Position: c.positions[0], Most: 2, Disks: disks}).Roles[1]
		if mirror.Lacks().Has(2) != want || !mirror.Write.Has(2) {
			t.Errorf("map %d: the mirror has the role %+v; want writes, and a backfill: %t", c.version, mirror, want)
		}
	}
}

func TestSlotIsBackfilledOnItsNewDisk(t *testing.T) {
	partial := Disk{Aim: 1, Held: Only(2), Claim: Claim{Current: All}.with(openSpan(All, moment(6)))}
	f := settledFacts(partial, Disk{Position: Unplaced})
	f.Most = 2
	if transfers, ok := Judge(f).Plan(Only(2)); !ok || len(transfers) > 0 {
		t.Errorf("got %v and %t, want a switch without a copy", transfers, ok)
	}
}
