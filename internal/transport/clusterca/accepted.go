package clusterca

import "sync"

// acceptedMax bounds the certificates that are remembered. At that number all are forgotten.
const acceptedMax = 4096

// accepted remembers valid certificates. Checking their signatures again would be half the cost of each handshake.
type accepted struct {
	mu    sync.Mutex
	peers map[string]Peer // by the whole certificate
}

func (a *accepted) find(certificate []byte) (_ Peer, known bool) {
	a.mu.Lock()
	defer a.mu.Unlock()
	peer, known := a.peers[string(certificate)]
	return peer, known
}

func (a *accepted) add(certificate []byte, peer Peer) {
	a.mu.Lock()
	defer a.mu.Unlock()
	if a.peers == nil || len(a.peers) >= acceptedMax {
		a.peers = map[string]Peer{}
	}
	a.peers[string(certificate)] = peer
}
