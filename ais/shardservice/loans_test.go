package shardservice

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/ais/ais"
)

// lent returns a disk with a reserve of 640, so that loans up to 10 do not count.
func lent(room, uncoded, garbage int64) loan {
	return loan{disk: 1, room: room, reserve: 640, margin: 160, uncoded: uncoded, garbage: garbage}
}

func TestOneRuleForLentSpace(t *testing.T) {
	for name, c := range map[string]struct {
		loan
		write            int64
		overdrawn, waits bool
	}{
		"a disk that is full of shards":         {loan: lent(100, 0, 0)},
		"copies take less than is free":         {loan: lent(9000, 8000, 0)},
		"copies take more than is free":         {loan: lent(9000, 9001, 0), write: 20_000, overdrawn: true},
		"garbage and kept files count as free":  {loan: lent(9000, 12_000, 4000)},
		"not yet nearly full":                   {loan: lent(200, 5000, 0), write: 40, overdrawn: true},
		"the write would make it nearly full":   {loan: lent(200, 5000, 0), write: 41, overdrawn: true, waits: true},
		"nearly full of copies":                 {loan: lent(100, 5000, 0), overdrawn: true, waits: true},
		"nearly full of garbage":                {loan: lent(100, 0, 5000), waits: true},
		"less would return than is left":        {loan: lent(100, 50, 40)},
		"next to nothing would return":          {loan: lent(0, 9, 9)},
		"coding has used a part of the reserve": {loan: lent(-300, 0, 900), waits: true},
		"less would return than is missing":     {loan: lent(-300, 0, 200)},
	} {
		var l lender
		got := l.judge(time.Unix(1, 0), lending{disks: []loan{c.loan}, coding: work{pending: c.loan.overdrawn()}})
		if got.overdrawn != c.overdrawn || got.holds(c.write) != c.waits {
			t.Errorf("%s: overdrawn: %t, the write waits: %t; want %t and %t", name, got.overdrawn, got.holds(c.write), c.overdrawn, c.waits)
		}
	}
}

func TestWritesWaitOnlyForLoansThatAreBeingRepaid(t *testing.T) {
	var l lender
	now := time.Unix(1, 0)
	copies, garbage := lent(0, 5000, 0), lent(0, 0, 5000)
	vacuumed := garbage
	vacuumed.reclaimed = 100
	for _, step := range []struct {
		name   string
		after  time.Duration
		disk   loan
		coding work
		want   bool
	}{
		{"coding is due", 0, copies, work{pending: true, unattended: true}, true},
		{"no job begins", startPatience, copies, work{pending: true, unattended: true}, false},
		{"a job begins", time.Second, copies, work{pending: true}, true},
		{"it stands still", reliefPatience, copies, work{pending: true}, false},
		{"it stores a set", time.Second, copies, work{pending: true, done: 1}, true},
		{"it leaves what fills no set", time.Second, copies, work{done: 1}, false},
		{"vacuum is due", time.Second, garbage, work{done: 1}, true},
		{"vacuum stands still", reliefPatience, garbage, work{done: 1}, false},
		{"it removes a volume", time.Second, vacuumed, work{done: 1}, true},
	} {
		now = now.Add(step.after)
		if got := l.judge(now, lending{disks: []loan{step.disk}, coding: step.coding}).holds(0); got != step.want {
			t.Errorf("%s: writes wait: %t, want %t", step.name, got, step.want)
		}
	}
}

func TestWritesWaitWhileAStoreListsItsCopies(t *testing.T) {
	var l lender
	now := time.Unix(1, 0)
	for _, step := range []struct {
		name                  string
		after                 time.Duration
		room, unlisted, steps int64
		want                  bool
	}{
		{"there is room", 0, 700, 5000, 0, false},
		{"the disk is nearly full", time.Second, 100, 5000, 0, true},
		{"the listing stands still", reliefPatience, 100, 5000, 0, false},
		{"it makes a step", time.Second, 100, 5000, 1, true},
		{"it has found nothing", time.Second, 100, 0, 2, false},
	} {
		now = now.Add(step.after)
		d := lent(step.room, 0, 0)
		d.unlisted = step.unlisted
		got := l.judge(now, lending{disks: []loan{d}, listing: work{pending: d.unlisted > 0, done: step.steps}})
		if got.holds(0) != step.want || (got.Gain > 0) != step.want || got.overdrawn {
			t.Errorf("%s: got %+v, want no job, and a wait and a gain: %t", step.name, got, step.want)
		}
	}
}

func TestTheNoticesOfOtherNodesHoldWritesForABoundedTime(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var b board
		b.post(1, notice{Returning: true, Gain: 500, Limit: 100})
		b.post(2, notice{Returning: true, Gain: 50, Limit: -1})
		if got, want := b.read(), (notice{Returning: true, Gain: 500, Limit: -1}); got != want {
			t.Errorf("got %+v, want %+v", got, want)
		}
		b.post(2, notice{})
		if got := b.read(); got.holds(100) || !got.holds(101) {
			t.Errorf("got %+v, want the limit of node 1", got)
		}
		b.post(1, notice{})
		if got := b.read(); got.holds(1<<40) || got.Gain != 500 {
			t.Errorf("got %+v, want no limit, but an explanation for the writes that were under way", got)
		}
		b.post(1, notice{Returning: true, Gain: 500, Limit: -1})
		synctest.Sleep(noticeLease)
		if got := b.read(); got.Returning {
			t.Errorf("got %+v from a node that has fallen silent", got)
		}

		var p pressure
		began := time.Now()
		err := p.wait(t.Context(), errNoRoomYet, func() admission { return held })
		if !ais.IsKind(err, ais.Unavailable) || time.Since(began) != holdMax {
			t.Errorf("got %v after %v, want kind Unavailable after %v", err, time.Since(began), holdMax)
		}
	})
}

func TestRefusedBodiesAreNoReasonToTryAgain(t *testing.T) {
	for abandoned, want := range map[int64]int64{0: 5000, 1000: 4000, 4995: 0} {
		d := lent(0, 0, 5000)
		d.abandoned = abandoned
		var l lender
		if got := l.judge(time.Unix(1, 0), lending{disks: []loan{d}}); got.Gain != want || !got.holds(0) {
			t.Errorf("with %d abandoned bytes: got %+v, want a wait and a gain of %d", abandoned, got.notice, want)
		}
	}
}

func TestWritesWaitForTheGarbageInCodedSets(t *testing.T) {
	var l lender
	now := time.Unix(1, 0)
	for _, step := range []struct {
		name                        string
		after                       time.Duration
		deletes, compactable, freed int64
		want                        bool
	}{
		{"the deletes are old", 0, 9000, 0, 0, false},
		{"next to nothing is deleted", time.Second, 9010, 0, 0, false},
		{"much is deleted", time.Second, 12_000, 0, 0, true},
		{"no owner has looked yet", startPatience - time.Second, 12_000, 0, 0, true},
		{"no set is worth compacting", time.Second, 12_000, 0, 0, false},
		{"a refused body is given up", time.Second, 8000, 0, 0, false},
		{"its extents are dropped", time.Second, 12_000, 0, 0, false},
		{"a compaction is due", time.Second, 12_000, 2000, 0, true},
		{"it stands still", reliefPatience, 12_000, 2000, 0, false},
		{"it frees a shard", time.Second, 12_000, 2000, 1, true},
		{"it has ended", time.Second, 12_000, 0, 2, false},
	} {
		now = now.Add(step.after)
		d := lent(0, 0, 0)
		d.codedDeletes = step.deletes
		d.compactable = step.compactable
		d.reclaimed = step.freed
		got := l.judge(now, lending{disks: []loan{d}})
		if got.holds(0) != step.want || (got.Gain > 0) != step.want {
			t.Errorf("%s: got %+v, want a wait and a gain: %t", step.name, got.notice, step.want)
		}
	}
}
