package erasure

import (
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/ais/ais"
)

// listMost bounds each list of sets that maintenance keeps. What does not fit is found again: an incomplete set by
// a comparison of the totals, and any other by a pass over all sets.
const listMost = 1 << 16

// verdict is the result of the review of a set. The zero value leaves nothing to do.
type verdict struct {
	due       bool // there is something to do, or to wait for
	moving    bool // and that includes a move from here which can begin
	inherited bool // its first shard is lost and has no room, and its next is here
	unsure    bool // a node or a disk was away, so the set has to be reviewed again

	incomplete bool // it is due because it lacks a shard, and the totals show that
	sifted     bool // and reviewSifted is enough for it

	rebuilder ais.NodeID // another node that is to compute its lost shards, or 0
}

// backlog is the sets of this node that maintenance is not finished with.
type backlog struct {
	most int // listMost

	mu        sync.Mutex
	due       map[ais.SetID]bool // true: moving
	inherited map[ais.SetID]bool
	unsure    map[ais.SetID]bool
	moving    int  // in due
	unlisted  int  // due sets that did not fit since the last pass over all began
	forgotten bool // so has a set that was to be reviewed
	lossy     bool // so has a set that is to be rebuilt

	incomplete map[ais.SetID]bool // those in due that are; true: sifted. They have a bound of their own.
	missed     int                // incomplete sets that did not fit since the last search for them began
	unsearched bool               // that search has not come to its end

	advancing bool      // the last check has moved shards
	paused    ais.SetID // where a pass goes on that has stopped for its moves, or 0
}

func newBacklog() *backlog {
	return &backlog{most: listMost, due: map[ais.SetID]bool{}, inherited: map[ais.SetID]bool{}, unsure: map[ais.SetID]bool{},
		incomplete: map[ais.SetID]bool{}}
}

// record replaces what is known of a set.
func (b *backlog) record(set ais.SetID, v verdict) {
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.due[set] {
		b.moving--
	}
	delete(b.due, set)
	delete(b.inherited, set)
	delete(b.unsure, set)
	delete(b.incomplete, set)
	listed := len(b.due) - len(b.incomplete)
	if v.incomplete {
		listed = len(b.incomplete)
	}
	switch {
	case v.due && listed < b.most:
		b.due[set] = v.moving
		if v.incomplete {
			b.incomplete[set] = v.sifted
		}
		if v.moving {
			b.moving++
		}
		if v.inherited {
			b.inherited[set] = true
		}
	case v.incomplete:
		b.missed++
	case v.due:
		b.unlisted++
	case v.unsure && len(b.unsure) < b.most:
		b.unsure[set] = true
	case v.unsure:
		b.forgotten = true
	}
}

// forget notes that a set was to be reviewed, and is in no list.
func (b *backlog) forget() {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.forgotten = true
}

// forgetLoss notes that a set is to be rebuilt, and is in no list.
func (b *backlog) forgetLoss() {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.lossy = true
}

// overflowed reports whether only a pass over all sets can find what is left. Forgotten ones wait for a calm cluster.
func (b *backlog) overflowed(calm bool) bool {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.unlisted > 0 || b.paused != 0 || b.forgotten && calm
}

// missesLosses reports whether there may be incomplete sets that no list has.
func (b *backlog) missesLosses() bool {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.missed > 0 || b.unsearched
}

// beginSearch is called before a round that finds all incomplete sets, and endSearch once it has.
func (b *backlog) beginSearch() {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.missed = 0
	b.unsearched = true
}

func (b *backlog) endSearch() {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.unsearched = false
}

// isSifted reports whether a set is due, and reviewSifted is enough for it.
func (b *backlog) isSifted(set ais.SetID) bool {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.incomplete[set]
}

// beginPass is called before all sets are reviewed.
func (b *backlog) beginPass() {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.unlisted = 0
	b.forgotten = false
	b.lossy = false
	b.paused = 0
}

// mayPause reports whether a pass may stop once it has found a full list of moves. It must not if those would stay
// where they are, or if a rebuild would have to wait for them.
func (b *backlog) mayPause() bool {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.advancing && !b.lossy
}

func (b *backlog) setAdvancing(advancing bool) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.advancing = advancing
}

func (b *backlog) setPaused(next ais.SetID) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.paused = next
}

func (b *backlog) pausedAt() ais.SetID {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.paused
}

// rest returns the time until the next check, given the usual one, after a review of so many sets.
func (b *backlog) rest(usual time.Duration, reviewed int) time.Duration {
	b.mu.Lock()
	defer b.mu.Unlock()
	switch {
	case !b.advancing:
		return max(usual, time.Duration(reviewed)*restPerSet)
	case b.paused != 0:
		return tendRest
	}
	return usual
}

// sets returns the sets that are to be reviewed again.
func (b *backlog) sets() []ais.SetID {
	b.mu.Lock()
	defer b.mu.Unlock()
	return slices.AppendSeq(slices.Collect(maps.Keys(b.due)), maps.Keys(b.unsure))
}

// size returns how many sets are due, how many of them are moving, and whether others are to be reviewed again.
func (b *backlog) size() (due, moving int, unsure bool) {
	b.mu.Lock()
	defer b.mu.Unlock()
	return len(b.due) + b.unlisted + b.missed, b.moving, len(b.unsure) > 0 || b.forgotten || b.paused != 0
}

// lists reports whether a set is due, or is to be reviewed again, as while a target is away.
func (b *backlog) lists(set ais.SetID) bool {
	b.mu.Lock()
	defer b.mu.Unlock()
	_, due := b.due[set]
	return due || b.unsure[set]
}

// examples returns up to limit sets that are due.
func (b *backlog) examples(limit int) (sets []ais.SetID) {
	b.mu.Lock()
	defer b.mu.Unlock()
	for set := range b.due {
		if len(sets) == limit {
			break
		}
		sets = append(sets, set)
	}
	return sets
}

func (b *backlog) inherits(set ais.SetID) bool {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.inherited[set]
}

func (b *backlog) inheritedSets() []ais.SetID {
	b.mu.Lock()
	defer b.mu.Unlock()
	return slices.Collect(maps.Keys(b.inherited))
}
