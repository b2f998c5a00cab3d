package resources

// Network is how much of each kind of network activity the process can afford at once.
type Network struct {
	Clients   int // connections to the public port
	Requests  int // requests in flight on the public port
	Peers     int // connections from other nodes, and as many to them
	Forwarded int // of Peers, in each direction, those that may be busy with forwarded requests
	Admin     int // connections to the admin port
}

// Estimates of stacks, TLS state and buffers, without the buffers that hold a request header.
const (
	clientBytes  = 32 << 10
	requestBytes = 288 << 10 // a download holds 260 KiB of verified data
	peerBytes    = 96 << 10
)

// Network returns the network's shares, for request headers of up to headerBytes. The lower bounds keep a node reachable
// whatever headerBytes is.
func (l Limits) Network(headerBytes int) Network {
	fit := func(part int64, each int) int { return int(l.MemoryBytes / part / int64(each)) }
	n := Network{
		Clients:  max(16, min(l.fileShare(8, 20), fit(8, clientBytes+headerBytes))),
		Requests: max(16, fit(4, requestBytes+3*headerBytes)),
		Peers:    max(16, min(l.fileShare(6, 3), max(256, fit(16, peerBytes+headerBytes)), 8192)),
		Admin:    max(8, min(l.Files/64, 128)),
	}
	n.Forwarded = n.Peers / 2
	return n
}
