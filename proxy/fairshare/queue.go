package fairshare

import (
	"slices"
	"time"
)

// placeTime is the least time for which a request keeps its place in the window. A slow client or a stalled write then holds nobody up.
const placeTime = 250 * time.Millisecond

// user is the state of one user, or of all anonymous clients.
type user struct {
	running         int
	waiting         []*turn // oldest first
	requests, bytes allowance
}

// queue decides which requests run. It has no clock and no lock.
type queue struct {
	window  window
	running []*turn
	timed   []*turn // have lost their places, and tell the window their service time when they end; at most its size
	backlog []*user // those with waiting requests; the one that was served last is at the end
	waiting int
	room    int // bounds waiting
}

// enter starts a request or, if it sets t.ready, makes it wait. False: its user has too many waiting. One user may fill
// three quarters of the room that the others leave.
func (q *queue) enter(t *turn, now time.Time) bool {
	u := t.user
	switch {
	case len(u.waiting) == 0 && (u.running == 0 || len(q.running) < q.window.size):
		q.start(t, now)
		return true
	case len(u.waiting) >= 3*(q.room-q.waiting):
		return false
	case len(u.waiting) == 0:
		q.backlog = append(q.backlog, u)
	}
	t.ready = make(chan struct{})
	u.waiting = append(u.waiting, t)
	q.waiting++
	return true
}

func (q *queue) start(t *turn, now time.Time) {
	t.start = now
	t.user.running++
	q.running = append(q.running, t)
}

// advance frees the places of requests that have ended or overstayed, and gives each to the user with the fewest running.
// Every user may run one request whatever the window.
func (q *queue) advance(now time.Time) {
	q.window.expire(now)
	q.running = slices.DeleteFunc(q.running, func(t *turn) bool {
		if !t.ended.Load() && now.Sub(t.start) < q.window.place() {
			return false
		}
		if t.user.running--; len(t.user.waiting) > 0 && (t.ended.Load() || len(q.timed) < q.window.size) {
			q.timed = append(q.timed, t)
		}
		return true
	})
	q.timed = slices.DeleteFunc(q.timed, func(t *turn) bool {
		if !t.ended.Load() {
			return t.start.Before(q.window.began)
		}
		q.window.observe(t.start, now)
		return true
	})
	for len(q.backlog) > 0 {
		u := slices.MinFunc(q.backlog, func(a, b *user) int { return a.running - b.running })
		if u.running > 0 && len(q.running) >= q.window.size {
			return
		}
		t := u.waiting[0]
		u.waiting[0], u.waiting = nil, u.waiting[1:]
		q.waiting--
		if q.backlog = slices.DeleteFunc(q.backlog, func(other *user) bool { return other == u }); len(u.waiting) > 0 {
			q.backlog = append(q.backlog, u)
		}
		q.start(t, now)
		close(t.ready)
	}
}
