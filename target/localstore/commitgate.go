package localstore

import (
	"sync/atomic"

	"github.com/ais/ais"
)

// shortBytes is the size up to which a body is expected to arrive at once. Such a PUT is spared the gate's allocation.
const shortBytes = 128 << 10

// CommitGate holds uploads between the end of their body and their commit while the node returns its lease. A commit
// that spans the return has an unknown outcome, whereas a later one goes to the new home. The zero value is open.
type CommitGate struct{ opened atomic.Pointer[chan struct{}] }

// Hold closes the gate until release is called.
func (g *CommitGate) Hold() (release func()) {
	opened := make(chan struct{})
	g.opened.Store(&opened)
	return func() { close(opened) }
}

func (g *CommitGate) pass() {
	if opened := g.opened.Load(); opened != nil {
		<-*opened
	}
}

func (g *CommitGate) guardPut(r *ais.PutRequest) {
	if seal := r.Seal; r.Size < 0 || r.Size > shortBytes {
		r.Seal = func() (ais.Attributes, error) {
			defer g.pass()
			return seal()
		}
	}
}

func (g *CommitGate) guardPart(r *ais.PartRequest) {
	seal := r.Seal
	r.Seal = func() (ais.ETag, ais.Checksum, error) {
		defer g.pass()
		return seal()
	}
}
