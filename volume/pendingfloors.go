package volume

import (
	"maps"
	"slices"
	"sync"

	"github.com/ais/ais"
	"github.com/ais/ais/volume/format"
)

// pendingFloors orders location lists with the floors that have an LSN, and are not applied yet. A list gives its own
// LSN to the records that it finds in the index. If a lower floor were about to drop one of those, the list would lift
// it above that floor, and the next replay would bring it back.
//
// Likewise no adopted record may overtake a lower floor of its slot. It could lose to a row that the floor then drops, and
// so be in no index until the next rebuild.
//
// The zero value is ready for use. mu is a leaf.
type pendingFloors struct {
	mu  sync.Mutex
	all map[ais.LSN]pendingFloor
}

type pendingFloor struct {
	slots   *ais.SlotSet   // nil for the floor of a name
	buckets []ais.BucketID // nil: all
	ended   chan struct{}
}

// begin returns the LSN of a new floor. end must be called when the floor is applied or has failed.
func (p *pendingFloors) begin(clock *Clock, slots *ais.SlotSet, buckets []ais.BucketID) (lsn ais.LSN, end func()) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.all == nil {
		p.all = map[ais.LSN]pendingFloor{}
	}
	lsn = clock.LSN()
	p.all[lsn] = pendingFloor{slots: slots, buckets: buckets, ended: make(chan struct{})}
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

// cover reports whether the slot and bucket of a record are being given up. The record must have its LSN already.
func (p *pendingFloors) cover(r *format.Record) bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, floor := range p.all {
		ofSlot := floor.slots != nil && floor.slots.Has(r.Slot)
		ofBucket := floor.buckets == nil || slices.Contains(floor.buckets, r.Bucket)
		if ofSlot && ofBucket {
			return true
		}
	}
	return false
}
