package disktime

import (
	"math"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"
)

const ms = time.Millisecond

// load is some callers that each do one operation after another.
type load struct {
	class       Class
	callers     int
	cost, think time.Duration
	want        float64 // of the disk's time
}

// serve runs loads on a disk that serves in order of arrival, and returns the share of the time that each got. Meanwhile
// a client's sync may be in progress, which takes none of the time.
func serve(loads []load, besideSync bool) []float64 {
	const span = 30 * time.Second
	var s Scheduler
	var all sync.WaitGroup
	head := make(chan struct{}, 1)
	got := make([]float64, len(loads))
	began := time.Now()
	if besideSync {
		s.End(s.Begin(Repair))
		s.BeginWrite(Client)
	}
	for i, l := range loads {
		for range l.callers {
			all.Go(func() {
				for time.Since(began) < span {
					op := s.Begin(l.class)
					head <- struct{}{}
					<-time.After(l.cost)
					if time.Since(began) < span {
						got[i] += float64(l.cost) / float64(span)
					}
					<-head
					s.End(op)
					<-time.After(l.think)
				}
			})
		}
	}
	all.Wait()
	return got
}

func TestSharesOfDiskTime(t *testing.T) {
	for name, loads := range map[string][]load{
		"repair alone":           {{Repair, 1, 50 * ms, 0, 1}},
		"light clients":          {{Repair, 2, 50 * ms, 0, 0.97}, {Client, 1, 8 * ms, 200 * ms, 0.03}},
		"many clients":           {{Repair, 1, 50 * ms, ms, 0.5}, {Client, 64, 8 * ms, ms, 0.5}},
		"a crowd of clients":     {{Repair, 1, 50 * ms, ms, 0.5}, {Client, 200, 8 * ms, ms, 0.5}},
		"repair with gaps":       {{Repair, 1, 50 * ms, 20 * ms, 0.5}, {Client, 48, 8 * ms, ms, 0.5}},
		"one client":             {{Repair, 8, 50 * ms, ms, 0.5}, {Client, 1, 8 * ms, ms / 2, 0.5}},
		"upkeep":                 {{Upkeep, 1, 50 * ms, ms, 0.25}, {Client, 8, 8 * ms, ms, 0.75}},
		"upkeep during a repair": {{Upkeep, 1, 50 * ms, ms, 0.25}, {Rescue, 4, 50 * ms, ms, 0.75}},
		"least redundancy first": {{Rescue, 1, 50 * ms, ms, 0.46}, {Move, 1, 50 * ms, ms, 0.04}, {Client, 8, 8 * ms, ms, 0.5}},
	} {
		synctest.Test(t, func(t *testing.T) {
			for i, got := range serve(loads, false) {
				if got == 0 || math.Abs(got-loads[i].want) > 0.05 {
					t.Errorf("%s: class %d got %.2f of the time, want %.2f", name, loads[i].class, got, loads[i].want)
				}
			}
		})
	}
}

// A sync returns to the disk's queue several times, and so is often the oldest operation without being served.
func TestASlowSyncIsNotChargedForARepair(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		got := serve([]load{{Repair, 1, 50 * ms, ms, 0.5}, {Client, 48, 8 * ms, ms, 0.5}}, true)
		if math.Abs(got[1]-0.5) > 0.05 {
			t.Errorf("the clients got %.2f of the time, want half", got[1])
		}
	})
}

func TestHungOperationHoldsUpNoClient(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var s Scheduler
		s.Begin(Rescue)
		began := time.Now()
		for range 100 {
			op := s.Begin(Client)
			<-time.After(10 * ms)
			s.End(op)
		}
		if got := time.Since(began); got != time.Second {
			t.Errorf("a second of operations took %v", got)
		}
	})
}

func TestHungClientsHoldUpOthersOnlyForASecond(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var s Scheduler
		s.Begin(Rescue)
		s.queue.cost = repairQueue.work
		for range repairQueue.reads {
			s.Begin(Client)
		}
		began := time.Now()
		var all sync.WaitGroup
		for range 10 {
			all.Go(func() { s.Begin(Client) })
		}
		all.Wait()
		if got := time.Since(began); got != stallMax {
			t.Errorf("they waited for %v, want %v", got, stallMax)
		}
	})
}

func TestClientsAloneAreNotMeasured(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var s Scheduler
		s.End(s.Begin(Upkeep))
		<-time.After(2 * sharedFor)
		s.End(s.Begin(Client))
		if s.Shared() {
			t.Error("the disk still counts as shared")
		}
	})
}

func TestACrowdOfReadersLeavesTheQueueShort(t *testing.T) {
	const readers = 300
	for cost, want := range map[time.Duration]int{8 * ms: usualQueue.reads, ms / 10: readers} {
		synctest.Test(t, func(t *testing.T) {
			var s Scheduler
			var queued atomic.Int32
			var all sync.WaitGroup
			head := make(chan struct{}, 1)
			for range readers {
				all.Go(func() {
					for range 4 {
						op := s.Begin(Client)
						queued.Add(1)
						head <- struct{}{}
						<-time.After(cost)
						<-head
						queued.Add(-1)
						s.End(op)
					}
				})
			}
			<-time.After(2*readers*cost + cost/2)
			if got := int(queued.Load()); got != want {
				t.Errorf("reads of %v: the disk has %d, want %d", cost, got, want)
			}
			all.Wait()
			if s.Shared() {
				t.Error("the idle disk still counts as shared")
			}
		})
	}
}
