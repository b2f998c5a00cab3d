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

// The resilver has moved a slot to a new disk. The map cannot settle before the node that was away has caught up, and
// that may need the space on the old disk. On the other nodes, the old disk may have a third copy.
func TestReturnedNodeFreesTheOldDiskOfASlotBeforeTheMapSettles(t *testing.T) {
	maps := newTables()
	settled := maps.after(maps.empty, change{verb: "join"}, change{verb: "join", node: 1}, change{verb: "join", node: 2}, change{verb: "settle"})
	c := maps.after(settled, change{"set", 2, cmap.Down}, change{"set", 2, cmap.Alive})
	inSync := Claim{Current: All}.with(completeSpan(All, moment(c.version)), openSpan(All, moment(c.version+1)))
	for node, want := range []bool{false, false, true} {
		disks := []Disk{
			{Readable: true, Held: Only(3), Claim: inSync},
			{Readable: true, Held: Only(3), Claim: inSync, Position: 1, Aim: 1},
		}
		effects := Step(Facts{Map: c.Map, Position: c.positions[node], Most: 3, Disks: disks}, Occasion{InUse: Only(3), Next: moment(c.version + 1)})
		if effects[0].Drop != None || effects[1].Drop.Has(3) != want {
			t.Errorf("node %d: got the effects %+v; want the old disk emptied: %t", node+1, effects, want)
		}
	}
}
