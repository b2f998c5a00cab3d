package volume

import (
	"maps"
	"slices"
	"sync"

	"github.com/ais/ais"
)

// pendingFloors orders location lists with the floors that have an LSN, and are not applied yet. A list gives its own
// LSN to the records that it finds in the index. If a lower floor were about to drop one of those, the list would lift
// it above that floor, and the next replay would bring it back.
//
// The zero value is ready for use. mu is a leaf.
type pendingFloors struct {
	mu    sync.Mutex
	ended map[ais.LSN]chan struct{}
}

// begin returns the LSN of a new floor. end must be called when the floor is applied or has failed.
func (p *pendingFloors) begin(clock *Clock) (lsn ais.LSN, end func()) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.ended == nil {
		p.ended = map[ais.LSN]chan struct{}{}
	}
	lsn = clock.LSN()
	p.ended[lsn] = make(chan struct{})
	return lsn, func() { p.end(lsn) }
}

func (p *pendingFloors) end(lsn ais.LSN) {
	p.mu.Lock()
	defer p.mu.Unlock()
	close(p.ended[lsn])
	delete(p.ended, lsn)
}

// lsnAbove returns a new LSN once all floors below it have ended.
func (p *pendingFloors) lsnAbove(clock *Clock) ais.LSN {
	p.mu.Lock()
	lsn := clock.LSN()
	lower := slices.Collect(maps.Values(p.ended))
	p.mu.Unlock()
	for _, ended := range lower {
		<-ended
	}
	return lsn
}
