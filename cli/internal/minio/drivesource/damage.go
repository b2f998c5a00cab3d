package drivesource

import (
	"cmp"
	"maps"
	"slices"
	"sync"
)

// damagedMax bounds the memory. Further damaged versions stay in the listing, so that their bucket differs from the source.
const damagedMax = 100_000

// Damaged is a version whose content does not match its checksums, or is missing.
type Damaged struct {
	Place
	Reason string
}

// Place names a version.
type Place struct{ Bucket, Key, Version string }

type damageList struct {
	mu      sync.Mutex
	reasons map[Place]string
}

func (l *damageList) add(at Place, err error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.reasons == nil {
		l.reasons = map[Place]string{}
	}
	if len(l.reasons) < damagedMax {
		l.reasons[at] = err.Error()
	}
}

func (l *damageList) has(at Place) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.reasons[at] != ""
}

// Damaged returns the versions that reads have found damaged, in order.
func (s *Source) Damaged() (all []Damaged) {
	s.damage.mu.Lock()
	defer s.damage.mu.Unlock()
	for _, at := range slices.SortedFunc(maps.Keys(s.damage.reasons), comparePlaces) {
		all = append(all, Damaged{at, s.damage.reasons[at]})
	}
	return all
}

func comparePlaces(a, b Place) int {
	return cmp.Or(cmp.Compare(a.Bucket, b.Bucket), cmp.Compare(a.Key, b.Key), cmp.Compare(a.Version, b.Version))
}
