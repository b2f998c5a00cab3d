package transport

import (
	"errors"
	"slices"

	"github.com/ais/ais"
)

// ErrBusy is in the chain of an Unavailable error if a limit refused the request before a handler saw it: a limit of this
// endpoint or, for Do, of the peer's route. It does not mean that the peer has failed.
var ErrBusy = errors.New("too many requests between nodes")

func busy(to Address) error { return ais.Errorf(ais.Unavailable, "%s: %w", to, ErrBusy) }

// beginDial counts a connection that is about to be made. At Config.Outgoing it closes the longest idle one, and reports
// false if there is none.
func (e *Endpoint) beginDial() bool {
	e.mu.Lock()
	defer e.mu.Unlock()
	if most := e.config.Outgoing; most > 0 && len(e.conns)+e.dials >= most {
		var oldest *pool
		for _, p := range e.pools {
			if len(p.idle) > 0 && (oldest == nil || p.idle[0].since.Before(oldest.idle[0].since)) {
				oldest = p
			}
		}
		if oldest == nil {
			return false
		}
		cut(oldest.idle[0].Conn)
		delete(e.conns, oldest.idle[0])
		oldest.idle = slices.Delete(oldest.idle, 0, 1)
	}
	e.dials++
	return true
}

// makeRoom closes the longest idle connection if the pools of peers would leave no room for handshakes. s.mu is held.
func (s *server) makeRoom() {
	if len(s.conns) < s.config.Connections-min(s.config.Handshakes, s.config.Connections/4) {
		return
	}
	var oldest *accepted
	for c := range s.conns {
		if used := c.used.Load(); used != 0 && c.idle.Load() && (oldest == nil || used < oldest.used.Load()) {
			oldest = c
		}
	}
	if oldest != nil {
		cut(oldest.Conn)
		delete(s.conns, oldest)
	}
}
