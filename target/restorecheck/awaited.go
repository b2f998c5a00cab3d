package restorecheck

import (
	"sync"

	"github.com/ais/ais"
)

// A check leaves the last records of an in-sync peer to the takeovers. But the placement can change before those, even
// with the map that admits the target, which brings its new weight. So the peer stays in the backlog, and is asked again
// until the records have arrived or are in doubt.

// awaited names the slots in which the target lacks records that a takeover is to copy from one peer.
type awaited struct {
	questions []question
	before    ais.MapVersion // the records are of earlier maps
	asked     ais.MapVersion // the map at the last question
}

// awaitedList has what the target awaits from each peer. An entry counts only while its peer is in the backlog.
type awaitedList struct {
	mu     sync.Mutex
	byPeer map[ais.NodeID]awaited
}

func (l *awaitedList) from(peer ais.NodeID) (_ awaited, found bool) {
	l.mu.Lock()
	defer l.mu.Unlock()
	a, found := l.byPeer[peer]
	return a, found
}

func (l *awaitedList) set(peer ais.NodeID, a awaited) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.byPeer == nil {
		l.byPeer = map[ais.NodeID]awaited{}
	}
	l.byPeer[peer] = a
}
