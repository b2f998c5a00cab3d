package claims

import (
	"testing"

	"github.com/ais/ais/cmap"
)

// In the enumeration, another rule always protects the states of these tests, or no event leads to them.

// settledFacts returns the facts of node 1 of two, under map 5, which is settled.
func settledFacts(disks ...Disk) Facts {
	t := newTables()
	c := t.after(t.empty, change{verb: "join"}, change{verb: "join", node: 1}, change{verb: "touch"}, change{verb: "touch"}, change{verb: "settle"})
	for i := range disks {
		disks[i].Readable = true
	}
	return Facts{Map: c.Map, Position: c.positions[0], Most: sizeMax, Disks: disks}
}

func inSyncClaim() Claim {
	return Claim{Current: All}.with(Span{All, true, 0, moment(4)}, Span{All, false, moment(5), Forever})
}

func TestInSyncNeedsCurrentAndCompleteSpan(t *testing.T) {
	for _, c := range []Claim{{Spans: inSyncClaim().Spans}, {Current: All, Spans: []Span{{All, false, moment(3), Forever}}}} {
		if got := Judge(settledFacts(Disk{Claim: c})).InSync; got != 0 {
			t.Errorf("%s: in sync for %s, want none", claimText(&c), countsText(got))
		}
	}
}

func TestSpareDisk(t *testing.T) {
	if v := Judge(settledFacts(Disk{}, Disk{Position: Unplaced, Held: 1 << 1})); v.Roles[1].Read != 0 {
		t.Errorf("outdated records are read for %s", countsText(v.Roles[1].Read))
	}
	if v := Judge(settledFacts(Disk{}, Disk{Position: Unplaced, Claim: inSyncClaim()})); v.Missing != All {
		t.Errorf("the assigned disk is empty, but only %s is missing", countsText(v.Missing))
	}
}

func TestNoResumeFromBeforeTheSettledMap(t *testing.T) {
	for to, want := range map[uint8]bool{3: false, 4: true} {
		v := Judge(settledFacts(Disk{Claim: Claim{Current: All, Spans: []Span{{All, true, 0, moment(to)}, {All, false, moment(to) + 1, Forever}}}}))
		if got := v.Resumes(0, 1); got != want {
			t.Errorf("complete up to map %d: resumes %v, want %v", to, got, want)
		}
	}
}

func TestNoResumeAfterATimeOutOfService(t *testing.T) {
	for back, want := range map[uint8]bool{5: true, 6: false} {
		v := Judge(settledFacts(Disk{Claim: Claim{Current: All, Spans: []Span{completeSpan(All, moment(4)), openSpan(All, moment(back))}}}))
		if got := v.Resumes(0, 1); got != want {
			t.Errorf("complete up to map 4, and in service from map %d: resumes %v, want %v", back, got, want)
		}
	}
}

func TestReplicaDiskKeepsNoReplacedRecords(t *testing.T) {
	const counts = 1<<1 | 1<<3
	f := settledFacts(Disk{Claim: inSyncClaim(), Held: counts, Aim: 1}, Disk{Claim: inSyncClaim(), Held: counts, Position: 1})
	if got := Step(f, Occasion{InUse: counts, Next: moment(6)})[1].Drop; got&counts != 1<<1 {
		t.Errorf("the second disk drops %s, want 1 and not 3", countsText(got))
	}
}

func TestTrimmedHistoryMakesNoRecordsSurplus(t *testing.T) {
	tables := newTables()
	c := tables.after(tables.empty, change{verb: "join"}, change{verb: "join", node: 1}, change{verb: "join", node: 2}, change{verb: "settle"},
		change{"set", 0, cmap.Down}, change{"set", 0, cmap.Alive}, change{"set", 2, cmap.Down}, change{verb: "settle"})
	f := Facts{Map: c.Map, Position: c.positions[1], Most: 1, Disks: []Disk{{Held: 1 << 1, Readable: true}}}
	if f.surplus().Has(1) {
		t.Error("what node 2 holds from the absence of node 1 is surplus before a map has settled")
	}
}

func TestStandInIsNotFilledFromALeadThatLags(t *testing.T) {
	tables := newTables()
	c := tables.after(tables.intern(settledFacts().Map), change{"set", 0, cmap.Down}, change{"set", 0, cmap.Alive}, change{"set", 1, cmap.Down})
	standIn := Disk{Claim: Claim{Current: All, Spans: []Span{{Above(1), false, moment(9), Forever}}}, Readable: true, Position: 1}
	for to, want := range map[uint8]bool{7: true, 4: false} {
		lead := Disk{Claim: Claim{Current: All, Spans: []Span{{All, true, 0, moment(to)}, {All, false, moment(to + 1), Forever}}}, Readable: true}
		v := Judge(Facts{Map: c.Map, Position: c.positions[0], Most: 2, Disks: []Disk{lead, standIn}})
		if got := v.Behind(1, 2) != 0; got != want {
			t.Errorf("lead with %s: behind %v, want %v", claimText(&lead.Claim), got, want)
		}
	}
}

// The copy to the third disk may find damage on the first that only the second can repair.
func TestOutdatedRecordsStayWhileTheirSlotHasToMove(t *testing.T) {
	for third, wantDrop := range map[int]bool{0: false, Unplaced: true} {
		lead := Disk{Claim: inSyncClaim(), Held: 1 << 1}
		if third == 0 {
			lead.Aim = Unplaced
		}
		f := settledFacts(lead, Disk{Position: Unplaced, Held: 1 << 1}, Disk{Position: Unplaced})
		f.Disks[0].Aim, f.Disks[1].Aim, f.Disks[2].Aim = lead.Aim, Unplaced, third
		if got := Step(f, Occasion{InUse: 1 << 1, Next: moment(6), Verified: true})[1].Drop.Has(1); got != wantDrop {
			t.Errorf("the third disk is to get position %d: dropped %v, want %v", third, got, wantDrop)
		}
	}
}
