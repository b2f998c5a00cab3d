package resources

import (
	"math"
	"runtime/metrics"
	"sync"
	"sync/atomic"
	"time"
)

const (
	// requestsMin requests in flight are always admitted, so that a node whose memory is taken by something else still serves.
	requestsMin = 32
	sampleEvery = 5 * time.Millisecond
	// A heap near its limit is collected often. If it has not been for so long, the last result is outdated.
	sampleLife = 5 * time.Second
)

// Admission refuses new requests while the live memory is near the Go runtime's limit, where the collector could no
// longer hold that limit. It covers requests that need more than their estimate. It is safe for concurrent use.
type Admission struct {
	read    func() heapSample
	began   time.Time
	next    atomic.Int64 // time since began at which to sample again
	ceiling atomic.Int64 // of the requests in flight
	refused atomic.Int64

	mu       sync.Mutex
	cycles   uint64 // of the last sample
	cyclesAt time.Duration
}

// heapSample is the state of the Go runtime. live is as of the last collection.
type heapSample struct{ cycles, live, limit uint64 }

// NewAdmission returns an Admission for the heap of this process.
func NewAdmission() *Admission { return newAdmission(readHeap) }

func newAdmission(read func() heapSample) *Admission {
	a := &Admission{read: read, began: time.Now()}
	a.ceiling.Store(math.MaxInt64)
	return a
}

// Admit reports whether to serve a new request. inFlight includes it.
func (a *Admission) Admit(inFlight int64) bool {
	if inFlight <= requestsMin {
		return true
	}
	if now := time.Since(a.began); int64(now) >= a.next.Load() && a.mu.TryLock() {
		a.sample(now, inFlight)
		a.mu.Unlock()
	}
	if inFlight <= a.ceiling.Load() {
		return true
	}
	a.refused.Add(1)
	return false
}

// sample lowers the ceiling by a quarter after each collection that leaves too much, and lifts it after one that does not.
func (a *Admission) sample(now time.Duration, inFlight int64) {
	a.next.Store(int64(now + sampleEvery))
	switch s := a.read(); {
	case s.live <= s.limit/4*3:
		a.ceiling.Store(math.MaxInt64)
	case s.cycles != a.cycles:
		a.cycles, a.cyclesAt = s.cycles, now
		a.ceiling.Store(inFlight - inFlight/4)
	case now-a.cyclesAt > sampleLife:
		a.ceiling.Store(math.MaxInt64)
	}
}

// Refused returns how many requests were not admitted.
func (a *Admission) Refused() int64 { return a.refused.Load() }

func readHeap() heapSample {
	s := []metrics.Sample{{Name: "/gc/cycles/total:gc-cycles"}, {Name: "/gc/heap/live:bytes"},
		{Name: "/memory/classes/heap/stacks:bytes"}, {Name: "/gc/gomemlimit:bytes"}}
	metrics.Read(s)
	return heapSample{cycles: s[0].Value.Uint64(), live: s[1].Value.Uint64() + s[2].Value.Uint64(), limit: s[3].Value.Uint64()}
}
