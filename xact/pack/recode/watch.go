package recode

import (
	"maps"
	"math/rand/v2"
	"slices"
	"time"

	"github.com/ais/ais"
)

const (
	// A set is measured again once all stores together have lost 1/measureShare of its data.
	measureShare = 32
	// watchedMost bounds the sets of each kind that an owner remembers.
	watchedMost = 8192
)

// watch decides which sets their owner measures: those that have lost live bytes.
type watch struct {
	positions map[ais.NodeID]position // in the journal of each target
	wearing   map[ais.SetID]int64     // the bytes that each may lose until it is ripe
	ripe      map[ais.SetID]bool
}

func newWatch() watch {
	return watch{positions: map[ais.NodeID]position{}, wearing: map[ais.SetID]int64{}, ripe: map[ais.SetID]bool{}}
}

// wear notes that a set has lost live bytes. It reports false if the set should be measured, but cannot be remembered.
func (w *watch) wear(sets Sets, id ais.SetID, bytes int64) bool {
	left, known := w.wearing[id]
	if !known {
		size, _ := sets.BodySize(id) // without a size it is measured at once
		left = size * int64(shapeOf(id).data) / measureShare
	}
	left -= bytes
	if left <= 0 {
		delete(w.wearing, id)
		return w.ripen(id)
	}
	if !known && len(w.wearing) == watchedMost { // so many wear so slowly that the sweep is in time
		clear(w.wearing)
	}
	w.wearing[id] = left
	return true
}

func (w *watch) ripen(id ais.SetID) bool {
	if len(w.ripe) < watchedMost {
		w.ripe[id] = true
	}
	return w.ripe[id]
}

// next returns some of the ripe sets.
func (w *watch) next() []ais.SetID {
	ids := slices.Sorted(maps.Keys(w.ripe))
	return ids[:min(len(ids), setsAtOnce)]
}

func (w *watch) measured(ids []ais.SetID) {
	for _, id := range ids {
		delete(w.wearing, id)
		delete(w.ripe, id)
	}
}

// A sweep takes sweepPage sets in surveyMost, and at least sweepLeast in each survey.
const (
	sweepPage  = 256
	sweepLeast = 32
	// sweepRest is the time between two rounds where disks may sleep. Each round then hurries.
	sweepRest = 24 * time.Hour
)

// sweep goes round all sets of an owner at a constant rate. It finds what no journal tells of: padding, small sets, sets
// that nothing ever referred to, and losses that a restart has hidden.
type sweep struct {
	from    ais.SetID
	last    time.Time // of the last page
	ended   time.Time // of the last round
	hurries int       // it takes larger pages until it has reached the end so often

	small, smallSoFar int // small sets in the last round, and in this one
}

// hurry has the sweep see every set soon.
func (s *sweep) hurry() { s.hurries = 2 }

// rests reports whether a sweep that spares sleeping disks has nothing to do. It begins the next round when that is due.
func (s *sweep) rests() bool {
	if time.Since(s.ended) >= sweepRest {
		s.hurries = max(s.hurries, 1)
	}
	return s.hurries == 0
}

// page returns the next sets, and whether they are the last.
func (s *sweep) page(sets Sets) (ids []ais.SetID, last bool) {
	if s.last.IsZero() && len(sets.LedFrom(0, sweepPage)) == sweepPage { // frequent restarts must not hide the last sets
		s.from = ais.MakeSetID(rand.Uint64(), 1, 1)
	}
	limit := max(sweepLeast, int(sweepPage*min(time.Since(s.last), surveyMost)/surveyMost))
	if s.hurries > 0 {
		limit = setsAtOnce
	}
	ids = sets.LedFrom(s.from, limit)
	return ids, len(ids) < limit
}

// pass goes on behind a page. measured has its sets, among others.
func (s *sweep) pass(page []ais.SetID, last bool, measured []*set) {
	s.last = time.Now()
	for _, x := range measured {
		_, inPage := slices.BinarySearch(page, x.id)
		if inPage && x.small() {
			s.smallSoFar++
		}
	}
	if !last {
		s.from = page[len(page)-1] + 1
		return
	}
	*s = sweep{last: s.last, ended: s.last, hurries: max(0, s.hurries-1), small: s.smallSoFar}
}

// crowded reports whether the owner has more than smallKept small sets.
func (s *sweep) crowded() bool { return max(s.small, s.smallSoFar) > smallKept }

// replaced takes a set out of the count. The sweep may not have seen it yet, which errs towards fewer merges.
func (s *sweep) replaced(x *set) {
	if x.small() {
		s.small = max(0, s.small-1)
		s.smallSoFar = max(0, s.smallSoFar-1)
	}
}
