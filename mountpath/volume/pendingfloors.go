package volume

import (
	"maps"
	"slices"
	"sync"

	"github.com/ais/ais"
	"github.com/ais/ais/mountpath/volume/format"
)

// pendingFloors orders location lists with the floors that have an LSN, and are not applied yet. A list gives its own
// LSN to the records that it finds in the index. If a lower floor were about to drop one of those, the list would lift
// it above that floor, and the next replay would bring it back.
//
// Likewise no adopted record may overtake a lower floor of its slot or name. It could lose to a row that the floor then
// drops, and so be in no index until the next rebuild.
//
// The zero value is ready for use. mu is a leaf.
type pendingFloors struct {
	mu  sync.Mutex
	all map[ais.LSN]pendingFloor
}

type pendingFloor struct {
	covers func(*format.Record) bool // whatever its LSN
	ended  chan struct{}
}

// begin returns the LSN of a new floor. end must be called when the floor is applied or has failed.
func (p *pendingFloors) begin(clock *Clock, covers func(*format.Record) bool) (lsn ais.LSN, end func()) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.all == nil {
		p.all = map[ais.LSN]pendingFloor{}
	}
	lsn = clock.LSN()
	p.all[lsn] = pendingFloor{covers: covers, ended: make(chan struct{})}
	return lsn, func() { p.end(lsn) }
}

func (p *pendingFloors) end(lsn ais.LSN) {
	p.mu.Lock()
	defer p.mu.Unlock()
	close(p.all[lsn].ended)
	delete(p.all, lsn)
}

// lsnAbove returns a new LSN once all floors below it have ended.
func (p *pendingFloors) lsnAbove(clock *Clock) ais.LSN {
	p.mu.Lock()
	lsn := clock.LSN()
	lower := slices.Collect(maps.Values(p.all))
	p.mu.Unlock()
	for _, floor := range lower {
		<-floor.ended
	}
	return lsn
}

// cover reports whether a record is among those that are being dropped. The record must have its LSN already.
func (p *pendingFloors) cover(r *format.Record) bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, floor := range p.all {
		if floor.covers(r) {
			return true
		}
	}
	return false
}
