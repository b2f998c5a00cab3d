//go:build simulation

package thrash

import (
	"bytes"
	"encoding/binary"
	"net/netip"
	"strconv"
	"sync/atomic"
)

// plainValueSeen is reached when bytes of a value pass a cluster port outside TLS.
const plainValueSeen = "value outside TLS"

// wiretap looks for values in the traffic between nodes.
type wiretap struct {
	plain   bool        // the last switch was to plain data
	allowed atomic.Bool // some switch was
	seen    atomic.Int64
}

// switchEncryption changes cluster.encrypt_data to the other value, under whatever faults there are.
func (f *fault) switchEncryption() bool {
	f.tap.allowed.Store(true) // a change that fails may still take effect
	if f.admin.configure("cluster.encrypt_data", strconv.FormatBool(f.tap.plain)) != nil {
		return false
	}
	f.tap.plain = !f.tap.plain
	return true
}

// overhear is shown every write to a TCP connection.
func (w *world) overhear(from, to netip.AddrPort, written []byte) {
	if !w.isClusterPort(from) && !w.isClusterPort(to) {
		return
	}
	at := bytes.Index(written, binary.LittleEndian.AppendUint32(nil, magic))
	if at < 0 {
		return
	}
	if _, ok := decodeHead(written[at:]); ok {
		w.tap.seen.Add(1)
	}
}

func (w *world) isClusterPort(a netip.AddrPort) bool {
	node := int(a.Addr().As4()[3]) - 1
	return int(a.Port()) == w.fleet.base+node*portsPerNode+1
}

// checkWire requires that values have left TLS only with consent.
func (w *world) checkWire() {
	if w.tap.seen.Load() == 0 {
		return
	}
	if !w.tap.allowed.Load() {
		w.ledger.violation(&Violation{Kind: Disagree, Message: "a value has travelled between nodes outside TLS"})
	}
	w.checker.mu.Lock()
	defer w.checker.mu.Unlock()
	w.checker.reached[plainValueSeen]++
}
