package target

import (
	"sync"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/redundancy/feed"
	"github.com/ais/ais/volume"
)

// flights are the writes of this home whose outcome is not decided. The change feed must not pass them.
//
// A flight begins before its record gets a version stamp. It ends when the record is in the index and on all replicas,
// when nothing was written, or after the slot has been marked for a new takeover.
type flights struct {
	mu   sync.Mutex // taken after slotState.mu
	last flightID
	open map[flightID]flight
}

type flightID uint64

type flight struct {
	bucket ais.BucketID
	after  ais.Stamp // its records get later positions
}

func (f *flights) begin(bucket ais.BucketID, clock *volume.Clock) flightID {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.open == nil {
		f.open = map[flightID]flight{}
	}
	f.last++
	f.open[f.last] = flight{bucket, clock.Peek()}
	return f.last
}

func (f *flights) end(id flightID) {
	f.mu.Lock()
	defer f.mu.Unlock()
	delete(f.open, id)
}

// newest returns the id of the flight that has begun last.
func (f *flights) newest() flightID {
	f.mu.Lock()
	defer f.mu.Unlock()
	return f.last
}

// anyUpTo reports whether a bucket has a flight that began no later than another.
func (f *flights) anyUpTo(bucket ais.BucketID, last flightID) bool {
	f.mu.Lock()
	defer f.mu.Unlock()
	for id, x := range f.open {
		if x.bucket == bucket && id <= last {
			return true
		}
	}
	return false
}

// safe returns the last position, at most until, that no flight of a bucket can get.
func (f *flights) safe(bucket ais.BucketID, until feed.Position) feed.Position {
	f.mu.Lock()
	defer f.mu.Unlock()
	for _, x := range f.open {
		if x.bucket == bucket {
			until = feed.Min(until, feed.Watermark(x.after))
		}
	}
	return until
}
