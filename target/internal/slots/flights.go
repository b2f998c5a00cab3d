package slots

import (
	"sync"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap/feed"
	"github.com/ais/ais/mountpath/volume"
)

// Flights are the writes of this home whose outcome is not decided. The change feed must not pass them.
//
// A flight begins before its record gets a version stamp. It ends when the record is in the index and on all replicas,
// when nothing was written, or after the slot has been marked for a new takeover.
type Flights struct {
	mu   sync.Mutex // taken after Slot.mu
	last FlightID
	open map[FlightID]flight
}

// FlightID grows with each flight.
type FlightID uint64

type flight struct {
	bucket ais.BucketID
	after  ais.Stamp // its records get later positions
}

// Begin starts a flight, whose records the clock has yet to stamp.
func (f *Flights) Begin(bucket ais.BucketID, clock *volume.Clock) FlightID {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.open == nil {
		f.open = map[FlightID]flight{}
	}
	f.last++
	f.open[f.last] = flight{bucket, clock.Peek()}
	return f.last
}

// End ends a flight.
func (f *Flights) End(id FlightID) {
	f.mu.Lock()
	defer f.mu.Unlock()
	delete(f.open, id)
}

// Newest returns the id of the flight that has begun last.
func (f *Flights) Newest() FlightID {
	f.mu.Lock()
	defer f.mu.Unlock()
	return f.last
}

// AnyUpTo reports whether a bucket has a flight that began no later than another.
func (f *Flights) AnyUpTo(bucket ais.BucketID, last FlightID) bool {
	f.mu.Lock()
	defer f.mu.Unlock()
	for id, x := range f.open {
		if x.bucket == bucket && id <= last {
			return true
		}
	}
	return false
}

// Safe returns the last position, at most until, that no flight of a bucket can get.
func (f *Flights) Safe(bucket ais.BucketID, until feed.Position) feed.Position {
	f.mu.Lock()
	defer f.mu.Unlock()
	for _, x := range f.open {
		if x.bucket == bucket {
			until = feed.Min(until, feed.Watermark(x.after))
		}
	}
	return until
}
