package resources

import (
	"runtime"
	"testing"
	"testing/synctest"
	"time"
)

func TestNodeMemory(t *testing.T) {
	const gib = 1 << 30
	for _, c := range []struct {
		name                              string
		setting, machine, available, want int64
	}{
		{"half of the machine", 0, 16 * gib, 16 * gib, 8 * gib},
		{"three quarters of the cgroup", 0, 16 * gib, 4 * gib, 3 * gib},
		{"setting", 14 * gib, 16 * gib, 16 * gib, 14 * gib},
		{"setting above the cgroup", 14 * gib, 16 * gib, 4 * gib, 4 * gib},
		{"tiny cgroup", 0, 16 * gib, 64 << 20, MemoryMin},
	} {
		if got := nodeMemory(c.setting, c.machine, c.available); got != c.want {
			t.Errorf("%s: got %d, want %d", c.name, got, c.want)
		}
	}
}

func TestSharesLimitSettings(t *testing.T) {
	for total, want := range map[int64][2]int64{MemoryMin: {256 << 20, 1}, 2 << 30: {256 << 20, 10}, 64 << 30: {1 << 30, 64}} {
		s := Divide(total)
		if got := [2]int64{s.JobBytes(1 << 30), int64(s.Multiplier(64))}; got != want {
			t.Errorf("budget %d: got job memory and multiplier %v, want %v", total, got, want)
		}
	}
}

func TestStreamsFollowTheCores(t *testing.T) {
	const gib = 1 << 30
	for _, c := range []struct {
		memory             int64
		cores, peers, want int
	}{
		{64 * gib, 2, 2, 2},
		{64 * gib, 12, 2, 6},
		{64 * gib, 128, 2, 8},
		{64 * gib, 4, -1, 4},
		{64 * gib, 32, 100, 2},
		{4 * gib, 32, 2, 4},
		{MemoryMin, 32, 2, 2},
	} {
		if got := Divide(c.memory).Streams(c.cores, c.peers, 16<<20); got != c.want {
			t.Errorf("%+v: got %d streams", c, got)
		}
	}
}

func TestAdmissionFollowsTheLiveHeap(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		heap := heapSample{limit: 1000}
		a := newAdmission(func() heapSample { return heap })
		for _, step := range []struct {
			what         string
			wait         time.Duration
			cycles, live uint64
			inFlight     int64
			want         bool
		}{
			{"room", sampleEvery, 1, 750, 4000, true},
			{"a collection leaves too much", sampleEvery, 2, 800, 400, false},
			{"some requests have ended", sampleEvery, 2, 800, 301, false},
			{"a quarter have ended", sampleEvery, 2, 800, 300, true},
			{"still too much", sampleEvery, 3, 800, 300, false},
			{"few requests", sampleEvery, 4, 999, requestsMin, true},
			{"room again", sampleEvery, 5, 500, 4000, true},
			{"too much again", sampleEvery, 6, 900, 100, false},
			{"no collection since", 2 * sampleLife, 6, 900, 100, true},
		} {
			<-time.After(step.wait)
			heap.cycles, heap.live = step.cycles, step.live
			if got := a.Admit(step.inFlight); got != step.want {
				t.Errorf("%s: got %v, want %v", step.what, got, step.want)
			}
		}
		if got := a.Refused(); got != 4 {
			t.Errorf("got %d refusals, want 4", got)
		}
	})
}

func TestReadHeap(t *testing.T) {
	held := make([]byte, 8<<20)
	runtime.GC()
	if s := readHeap(); s.cycles == 0 || s.live < 8<<20 || s.limit < s.live {
		t.Errorf("got %+v with 8 MiB held", s)
	}
	runtime.KeepAlive(held)
}
