package node

import (
	"bytes"
	"context"
	"encoding/binary"
	"io"
	"net"
	"slices"
	"sync"
	"testing"

	"github.com/ais/ais/internal/sockets"
)

// wiretap is a network that leads the connections to some addresses through a relay on loopback, which records them.
type wiretap struct {
	sockets.Network
	relays sync.WaitGroup

	mu      sync.Mutex
	watched []string
	tracks  []*track
}

// track is one direction of a connection.
type track struct {
	tap     *wiretap
	seen    []byte // since forget
	pending []byte // of a TLS record that is not complete
	foreign bool   // something was no TLS record
}

// newWiretap must precede the nodes, so that they end first.
func newWiretap(t *testing.T) *wiretap {
	w := &wiretap{Network: sockets.OS()}
	t.Cleanup(w.relays.Wait)
	return w
}

func (w *wiretap) watch(address string) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.watched = append(w.watched, address)
}

func (w *wiretap) Dial(ctx context.Context, options net.Dialer, protocol, address string) (net.Conn, error) {
	w.mu.Lock()
	watched := slices.Contains(w.watched, address)
	w.mu.Unlock()
	far, err := w.Network.Dial(ctx, options, protocol, address)
	if err != nil || !watched {
		return far, err
	}
	dialed, near, err := loopbackPair()
	if err != nil {
		_ = far.Close()
		return nil, err
	}
	w.relays.Go(func() { w.relay(near, far) })
	w.relays.Go(func() { w.relay(far, near) })
	return dialed, nil
}

func loopbackPair() (dialed, accepted net.Conn, err error) {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		return nil, nil, err
	}
	defer func() { _ = l.Close() }()
	if dialed, err = net.Dial("tcp", l.Addr().String()); err == nil {
		accepted, err = l.Accept()
	}
	return dialed, accepted, err
}

// relay records bytes before it passes them on.
func (w *wiretap) relay(to, from net.Conn) {
	t := &track{tap: w}
	w.mu.Lock()
	w.tracks = append(w.tracks, t)
	w.mu.Unlock()
	_, _ = io.Copy(io.MultiWriter(t, to), from)
	_ = to.Close()
}

func (t *track) Write(p []byte) (int, error) {
	t.tap.mu.Lock()
	defer t.tap.mu.Unlock()
	t.seen = append(t.seen, p...)
	if !t.foreign {
		t.pending = append(t.pending, p...)
	}
	const header, firstType, lastType = 5, 20, 23
	for len(t.pending) >= header && !t.foreign {
		t.foreign = t.pending[0] < firstType || t.pending[0] > lastType
		size := header + int(binary.BigEndian.Uint16(t.pending[3:]))
		if size > len(t.pending) {
			break
		}
		t.pending = t.pending[size:]
	}
	return len(p), nil
}

// onlyTLS reports whether all that has ever passed was TLS records.
func (w *wiretap) onlyTLS() bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	return len(w.tracks) > 0 && !slices.ContainsFunc(w.tracks, func(t *track) bool { return t.foreign })
}

// count returns how often a text has passed since forget.
func (w *wiretap) count(text []byte) (n int) {
	w.mu.Lock()
	defer w.mu.Unlock()
	for _, t := range w.tracks {
		n += bytes.Count(t.seen, text)
	}
	return n
}

func (w *wiretap) forget() {
	w.mu.Lock()
	defer w.mu.Unlock()
	for _, t := range w.tracks {
		t.seen = nil
	}
}
