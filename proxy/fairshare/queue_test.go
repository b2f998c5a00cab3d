package fairshare

import (
	"testing"
	"time"
)

// simulate keeps a number of requests of each user in a queue for 5 s, on a server that takes 10 ms for up to capacity
// requests and proportionally longer for more. It returns how many of each user were served.
func simulate(capacity int, connections ...int) (*queue, []int) {
	q, now := &queue{room: 100_000, window: window{least: 4, size: 4}}, time.Unix(0, 0)
	numbers, served := map[*user]int{}, make([]int, len(connections))
	for i, n := range connections {
		u := new(user)
		numbers[u] = i
		for range n {
			q.enter(&turn{user: u}, now)
		}
	}
	for now.Unix() < 5 {
		now = now.Add(10 * time.Millisecond * time.Duration(max(capacity, len(q.running))) / time.Duration(capacity))
		var next []*turn
		for _, t := range q.running {
			t.ended.Store(true)
			served[numbers[t.user]]++
			next = append(next, &turn{user: t.user})
		}
		q.advance(now)
		for _, t := range next {
			q.enter(t, now)
		}
	}
	return q, served
}

func TestTheWindowFollowsTheCapacity(t *testing.T) {
	for _, capacity := range []int{4, 40, 400} {
		q, served := simulate(capacity, 2000, 1)
		if size := q.window.size; size < capacity || size > 3*capacity || served[0]+served[1] < 450*capacity || served[1] < 500/3 {
			t.Errorf("capacity %d: window %d, served %v; want 90%% of the throughput, and at most 3 times the idle latency", capacity, size, served)
		}
	}
}

func TestBusyUsersGetEqualShares(t *testing.T) {
	if _, served := simulate(8, 2000, 100); served[0] > served[1]*105/100 || served[1] > served[0]*105/100 {
		t.Errorf("served %v", served)
	}
}

func TestAFloodLeavesRoomForOthers(t *testing.T) {
	q, busy, other, now := &queue{room: 100, window: window{least: 4, size: 4}}, new(user), new(user), time.Unix(0, 0)
	for range 1000 {
		q.enter(&turn{user: busy}, now)
	}
	for range 2 {
		if !q.enter(&turn{user: other}, now) || len(busy.waiting) != 75 {
			t.Fatalf("%d requests of the busy user wait, and %d of the other", len(busy.waiting), len(other.waiting))
		}
	}
	if q.advance(now.Add(placeTime)); len(other.waiting) > 0 || len(busy.waiting) == 75 {
		t.Error("requests that never end block the queue")
	}
}

func TestAWindowThatHoldsNobodyBackStartsOver(t *testing.T) {
	q, _ := simulate(5000, 2000)
	grown := q.window.size
	if q.advance(time.Unix(5, 0).Add(probeEvery)); grown < 2000 || q.window.size != q.window.least {
		t.Errorf("the window went from %d to %d", grown, q.window.size)
	}
}

// Requests that outlast their places must still show whether the node or the client is slow.
func TestTheWindowFollowsSlowRequests(t *testing.T) {
	const alone, tick = 300 * time.Millisecond, 10 * time.Millisecond
	for _, capacity := range []int{8, 200} {
		q, u, now := &queue{room: 100_000, window: window{least: 4, size: 4}}, new(user), time.Unix(0, 0)
		for range 20_000 {
			q.enter(&turn{user: u}, now)
		}
		done, most := map[*turn]time.Duration{}, 0
		for ; now.Unix() < 20; now = now.Add(tick) {
			q.advance(now)
			for _, r := range q.running {
				done[r] += 0
			}
			most = max(most, len(done))
			share := tick * time.Duration(capacity) / time.Duration(max(capacity, len(done)))
			for r := range done {
				if done[r] += share; done[r] >= alone {
					r.ended.Store(true)
					delete(done, r)
				}
			}
		}
		if most < capacity || most > 5*capacity {
			t.Errorf("capacity %d: up to %d requests ran at once", capacity, most)
		}
	}
}
