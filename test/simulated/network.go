package simulated

import (
	"math/rand/v2"
	"net/netip"
	"sync"
	"syscall"
	"time"
)

const (
	latency      = 500 * time.Microsecond // at most, on a healthy link
	retransmit   = 200 * time.Millisecond // what a lost segment costs TCP
	keepAliveMax = 20 * time.Second       // after this much silence, TCP gives a connection up
)

// Link is the state of the way from one host to another. The zero value is healthy.
type Link struct {
	Cut   bool // nothing arrives; TCP delivers it later if the connection survives
	Delay time.Duration
	Loss  float64 // the share of packets that are lost

	MTU            int  // larger packets vanish, and hold up their connection; 0: no limit
	Firewalled     bool // no new connection can be opened in this direction, and no UDP passes
	BytesPerSecond int  // of each connection; 0: no limit
}

// transit draws how long a packet travels, and whether it is lost.
func (l Link) transit() (_ time.Duration, lost bool) {
	return l.Delay + 1 + rand.N(latency), rand.Float64() < l.Loss
}

func (l Link) fits(bytes int) bool { return l.MTU == 0 || bytes <= l.MTU }

type route struct{ from, to netip.Addr }

func (r route) back() route { return route{r.to, r.from} }

// socket is what a process has open.
type socket interface {
	// release closes it. Network.mu is held.
	release()
}

// Network connects hosts by TCP and UDP. It has no names.
type Network struct {
	mu        sync.Mutex
	powered   map[netip.Addr]bool
	links     map[route]Link
	distances map[route]time.Duration // included in the delay of each link
	carried   map[route]int64         // bytes of TCP
	listeners map[netip.AddrPort]*listener
	mailboxes map[netip.AddrPort]*mailbox
	conns     map[*conn]bool
	lastPort  uint16
	tap       func(from, to netip.AddrPort, written []byte)
}

// NewNetwork returns a network without hosts.
func NewNetwork() *Network {
	return &Network{powered: map[netip.Addr]bool{}, links: map[route]Link{}, carried: map[route]int64{}, listeners: map[netip.AddrPort]*listener{},
		mailboxes: map[netip.AddrPort]*mailbox{}, conns: map[*conn]bool{}, distances: map[route]time.Duration{}}
}

// Tap shows every write to a TCP connection to a function, which must not use the network.
func (n *Network) Tap(show func(from, to netip.AddrPort, written []byte)) {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.tap = show
}

// SetLink changes one direction between two hosts.
func (n *Network) SetLink(from, to netip.Addr, l Link) {
	n.mu.Lock()
	defer n.mu.Unlock()
	l.Delay += n.distances[route{from, to}]
	n.links[route{from, to}] = l
	n.changed()
}

// SetDistance gives one direction between two hosts a delay that adds to that of any Link.
func (n *Network) SetDistance(from, to netip.Addr, delay time.Duration) {
	n.mu.Lock()
	defer n.mu.Unlock()
	way := route{from, to}
	l := n.links[way]
	l.Delay += delay - n.distances[way]
	n.links[way] = l
	n.distances[way] = delay
}

// Carried returns how many bytes one host has sent to another by TCP.
func (n *Network) Carried(from, to netip.Addr) int64 {
	n.mu.Lock()
	defer n.mu.Unlock()
	return n.carried[route{from, to}]
}

func (n *Network) powerOff(ip netip.Addr) {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.powered[ip] = false
	n.changed()
}

// powerOn resets the connections that the peers still have with the host's last boot.
func (n *Network) powerOn(ip netip.Addr) {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.powered[ip] = true
	for c := range n.conns {
		if c.remote.Addr() == ip {
			c.fail(syscall.ECONNRESET)
		}
	}
}

// passable reports whether packets get through. n.mu is held.
func (n *Network) passable(r route) bool {
	return n.powered[r.from] && n.powered[r.to] && !n.links[r].Cut
}

// changed lets every connection react to the links and the power. n.mu is held.
func (n *Network) changed() {
	for c := range n.conns {
		c.watchSilence(!n.passable(c.route()) || !n.passable(c.route().back()) || c.peer.clogged())
		c.wake()
	}
}

func (n *Network) closeAll(p *Process) {
	n.mu.Lock()
	defer n.mu.Unlock()
	for s := range p.sockets {
		s.release()
	}
	clear(p.sockets)
}
