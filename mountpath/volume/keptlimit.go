package volume

import (
	"cmp"
	"math"
	"slices"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/mountpath/space"
)

// Files that are kept for a backup (waiting.go) count as free space. They take at most three fifths of what would be
// free without them, so that other programs have room too, and the oldest go first. That limit is above the half at which
// coding by ec.idle pauses, so such coding does not shorten the time that a backup may take.

// noCutoff is before every date.
const noCutoff = math.MinInt64

const (
	// keptPatience is how long a write waits for vacuum to remove kept files. One that is being read stays.
	keptPatience = 2 * time.Second
	keptPoll     = 5 * time.Millisecond
)

// keptExcess returns the bytes by which the kept files are above their limit.
func (l Loans) keptExcess() int64 {
	kept := l.Kept()
	return kept - (kept+l.s.space.Room(space.Client))/5*3
}

// keptCutoff returns the date up to which kept files must go, so that the others are within their limit.
func (l Loans) keptCutoff() int64 {
	excess := l.keptExcess()
	if excess <= 0 {
		return noCutoff
	}
	type kept struct{ since, bytes int64 }
	var all []kept
	now := l.s.opt.Now()
	l.s.space.EachLeftover(func(since, bytes int64) { all = append(all, kept{cmp.Or(since, now), bytes}) })
	for _, f := range l.s.retired() {
		row, _ := f.known()
		if f.waits(&row) {
			all = append(all, kept{f.wait.emptied.Load().unix, row.End})
		}
	}
	slices.SortFunc(all, func(a, b kept) int { return cmp.Compare(a.since, b.since) })
	for _, x := range all {
		excess -= x.bytes
		if excess <= 0 {
			return x.since
		}
	}
	return now
}

// reserveKept repeats a refused reservation while vacuum removes the kept files, which the refusal has made it do.
func (a *storeSpace) reserveKept(p space.Priority, bytes int64, who string) (space.Reservation, error) {
	loans := a.s.Loans()
	for began := time.Now(); ; <-time.After(keptPoll) {
		kept := loans.Kept() // first: they may all go before the refusal is seen
		r, err := a.Reserve(p, bytes, who)
		if !ais.IsKind(err, ais.Exhausted) || kept == 0 || time.Since(began) > keptPatience {
			return r, err
		}
		loans.Recall()
	}
}
