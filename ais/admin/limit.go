package admin

import (
	"net"
	"net/http"
	"slices"
	"sync"
)

// connectionLimit bounds the open connections. Past the limit it closes the one that has waited longest for a request,
// so idle clients cannot block a health check. If all others are busy, that is the new one.
type connectionLimit struct {
	most int

	mu      sync.Mutex
	busy    []net.Conn
	waiting []net.Conn // longest first
}

// track is the ConnState hook of http.Server.
func (l *connectionLimit) track(c net.Conn, state http.ConnState) {
	l.mu.Lock()
	defer l.mu.Unlock()
	same := func(other net.Conn) bool { return other == c }
	l.busy, l.waiting = slices.DeleteFunc(l.busy, same), slices.DeleteFunc(l.waiting, same)
	switch state {
	case http.StateActive:
		l.busy = append(l.busy, c)
	case http.StateNew, http.StateIdle:
		l.waiting = append(l.waiting, c)
	}
	if state == http.StateNew && len(l.busy)+len(l.waiting) > l.most {
		_ = l.waiting[0].Close()
		l.waiting = slices.Delete(l.waiting, 0, 1)
	}
}
