package space

import (
	"fmt"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/ais/ais"
)

const (
	shortageKept = time.Minute // after its last refusal
	shortagesMax = 16          // per account; the oldest makes way
)

// Shortage is a refused reservation. Sizes are bytes.
type Shortage struct {
	Who      string
	Disk     string // the directory of the account
	Priority Priority
	Need     int64
	Room     int64 // what the priority could have had
	Free     int64

	at time.Time
}

func (s *Shortage) Error() string {
	return fmt.Sprintf("%s needs %d bytes on %s, which has %d bytes free, %d of them reserved", s.Who, s.Need, s.Disk, s.Free, s.Free-s.Room)
}

func (a *Account) refuse(p Priority, bytes int64, who string) error {
	s := Shortage{Who: who, Disk: a.dir, Priority: p, Need: bytes, Room: a.Room(p), Free: a.Free(), at: time.Now()}
	a.refusals.add(s)
	return ais.NounErrorf(ais.Exhausted, ais.NounSpace, "a disk is full: %w", &s)
}

// Shortages returns the last refusal of all work that was refused within a minute and has not got as much since, oldest first.
func (a *Account) Shortages() (all []Shortage) {
	a.refusals.change(func(l []Shortage) []Shortage {
		all = slices.Clone(l)
		return l
	})
	return all
}

// refusals remembers who is short of space.
type refusals struct {
	least [System + 1]atomic.Int64 // the smallest need in the list by priority, or 0, so that most grants skip the lock
	mu    sync.Mutex
	list  []Shortage
}

func (r *refusals) add(s Shortage) {
	r.change(func(l []Shortage) []Shortage {
		l = append(slices.DeleteFunc(l, func(x Shortage) bool { return x.Who == s.Who }), s)
		return l[max(0, len(l)-shortagesMax):]
	})
}

func (r *refusals) granted(p Priority, bytes int64, who string) {
	if least := r.least[p].Load(); least > 0 && bytes >= least {
		r.change(func(l []Shortage) []Shortage {
			return slices.DeleteFunc(l, func(x Shortage) bool { return x.Who == who && x.Need <= bytes })
		})
	}
}

func (r *refusals) change(edit func([]Shortage) []Shortage) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.list = edit(slices.DeleteFunc(r.list, func(x Shortage) bool { return time.Since(x.at) > shortageKept }))
	var least [System + 1]int64
	for _, x := range r.list {
		if least[x.Priority] == 0 || x.Need < least[x.Priority] {
			least[x.Priority] = x.Need
		}
	}
	for p, need := range least {
		r.least[p].Store(need)
	}
}
