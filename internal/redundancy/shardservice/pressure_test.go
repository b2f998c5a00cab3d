package shardservice

import (
	"testing"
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
		{"a volume is to be coded", time.Hour, backlog{coding: work{true, 0}}, true},
		{"the job is starting", reliefPatience / 2, backlog{coding: work{true, 0}}, true},
		{"a set is stored", reliefPatience / 2, backlog{coding: work{true, 10}}, true},
		{"the capacity pool is full", reliefPatience, backlog{coding: work{true, 10}}, false},
		{"an object is deleted", time.Second, backlog{coding: work{true, 9}}, false},
		{"a volume is to be vacuumed", time.Second, backlog{work{true, 9}, work{true, 0}}, true},
		{"the vacuum has ended", time.Second, backlog{work{true, 9}, work{false, 5}}, false},
		{"coding goes on", time.Second, backlog{work{true, 20}, work{false, 5}}, true},
	} {
		now = now.Add(step.after)
		if got := p.reliefExpected(now, func() backlog { return step.backlog }); got != step.want {
			t.Errorf("%s: writes wait: %t, want %t", step.name, got, step.want)
		}
	}
}

func TestAnEarlierShortageDoesNotEndTheWait(t *testing.T) {
	var p pressure
	now := time.Unix(1700000000, 0)
	coded := int64(1000)
	measure := func() backlog { return backlog{coding: work{pending: true, done: coded}} }
	p.reliefExpected(now, measure)
	coded /= 2 // objects were deleted
	if !p.reliefExpected(now.Add(time.Hour), measure) {
		t.Error("writes do not wait for coding that has only just become due")
	}
}
