package shardservice

import (
	"fmt"
	"strings"
	"testing"
	"testing/synctest"
	"time"
)

func TestWritesWaitOnlyForWorkThatAdvances(t *testing.T) {
	var p pressure
	now := time.Now()
	for _, step := range []struct {
		name  string
		after time.Duration
		backlog
		want bool
	}{
		{"other data fills the pool", 0, backlog{}, false},
		{"a volume is to be coded", time.Hour, backlog{coding: work{pending: true}}, true},
		{"the job is starting", reliefPatience / 2, backlog{coding: work{pending: true}}, true},
		{"a set is stored", reliefPatience / 2, backlog{coding: work{pending: true, done: 10}}, true},
		{"the capacity pool is full", reliefPatience, backlog{coding: work{pending: true, done: 10}}, false},
		{"an object is deleted", time.Second, backlog{coding: work{pending: true, done: 9}}, false},
		{"a volume is to be vacuumed", time.Second, backlog{coding: work{pending: true, done: 9}, vacuum: work{pending: true}}, true},
		{"the vacuum has ended", time.Second, backlog{coding: work{pending: true, done: 9}, vacuum: work{done: 5}}, false},
		{"coding goes on", time.Second, backlog{coding: work{pending: true, done: 20}, vacuum: work{done: 5}}, true},
	} {
		now = now.Add(step.after)
		if got := p.outlook(now, func() backlog { return step.backlog }).relief; got != step.want {
			t.Errorf("%s: writes wait: %t, want %t", step.name, got, step.want)
		}
	}
}

func TestAnEarlierShortageDoesNotEndTheWait(t *testing.T) {
	var p pressure
	now := time.Unix(1700000000, 0)
	coded := int64(1000)
	measure := func() backlog { return backlog{coding: work{pending: true, done: coded}} }
	p.outlook(now, measure)
	coded /= 2 // objects were deleted
	if !p.outlook(now.Add(time.Hour), measure).relief {
		t.Error("writes do not wait for coding that has only just become due")
	}
}

func TestUncodedObjectsLeaveRoomToOtherBuckets(t *testing.T) {
	const gib = 1 << 30
	for name, c := range map[string]struct {
		room, uncoded int64 // GiB, of 1,000
		stalled       bool
		wait          time.Duration
		refusal       string
	}{
		"there is room":                  {room: 260, uncoded: 700, stalled: true},
		"other data fills the pool":      {room: 100, uncoded: 50, stalled: true},
		"other data has nearly all":      {room: 10, uncoded: 1, wait: slowMax},
		"coding is behind":               {room: 240, uncoded: 700, wait: slowMax},
		"coding is far behind":           {room: 100, uncoded: 700, wait: holdMax, refusal: "try again"},
		"coding has stopped for a while": {room: 240, uncoded: 700, stalled: true, refusal: "kept for other buckets"},
	} {
		synctest.Test(t, func(t *testing.T) {
			var pool mainPool
			pool.add(c.room*gib, 1000*gib, 100)
			b := backlog{coding: work{pending: true}, uncoded: c.uncoded * gib}
			measure := func() backlog {
				if !c.stalled {
					b.coding.done++
				}
				return b
			}
			var p pressure
			began := time.Now()
			p.outlook(began.Add(-reliefPatience), measure)
			err := p.await(t.Context(), func() mainPool { return pool }, measure)
			if time.Since(began) != c.wait || (err == nil) != (c.refusal == "") || !strings.Contains(fmt.Sprint(err), c.refusal) {
				t.Errorf("%s: got %v after %v, want %q after %v", name, err, time.Since(began), c.refusal, c.wait)
			}
		})
	}
}
