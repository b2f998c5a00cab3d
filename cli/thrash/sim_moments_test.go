//go:build simulation

package thrash

import (
	"fmt"
	"math"
	"slices"
	"sync"
)

// moment is the value of each key of a bucket. The zero Value stands for no object.
type moment map[string]Value

// timeline has the changes that clients have asked of a bucket. It judges whether the bucket can have had a state.
type timeline struct {
	mu      sync.Mutex
	changes map[string][]*keyChange
}

// keyChange is a write, a delete, or the effect of a rollback on one key.
type keyChange struct {
	value Value
	call  int64
	// ordered is when later changes begin to win over it, and applied is when it has replaced earlier ones. They differ
	// only for a rollback.
	ordered, applied int64
}

// unanswered is the time of an answer that has not come.
const unanswered = math.MaxInt64

func newTimeline(keys []string) *timeline {
	l := &timeline{changes: map[string][]*keyChange{}}
	for _, key := range keys {
		l.changes[key] = []*keyChange{{}}
	}
	return l
}

func (l *timeline) begin(key string, value Value, now int64) *keyChange {
	l.mu.Lock()
	defer l.mu.Unlock()
	c := &keyChange{value: value, call: now, ordered: unanswered, applied: unanswered}
	l.changes[key] = append(l.changes[key], c)
	return c
}

func (l *timeline) answer(ordered, applied int64, changes ...*keyChange) {
	l.mu.Lock()
	defer l.mu.Unlock()
	for _, c := range changes {
		c.ordered = ordered
		c.applied = applied
	}
}

// possible reports whether a key can have had a value at a time.
func (l *timeline) possible(key string, value Value, at int64) bool {
	all := l.changes[key]
	return slices.ContainsFunc(all, func(c *keyChange) bool {
		replaces := func(later *keyChange) bool { return c.ordered < later.call && later.applied < at }
		return c.value == value && c.call <= at && !slices.ContainsFunc(all, replaces)
	})
}

// check requires one time in a period at which all keys can have had their values.
func (l *timeline) check(m moment, from, to int64) error {
	l.mu.Lock()
	defer l.mu.Unlock()
	times := []int64{from} // a value becomes possible only at a call
	for _, all := range l.changes {
		for _, c := range all {
			if from < c.call && c.call < to {
				times = append(times, c.call)
			}
		}
	}
	fewest := sortedKeys(l.changes)
	for _, at := range times {
		wrong := slices.DeleteFunc(sortedKeys(l.changes), func(key string) bool { return l.possible(key, m[key], at) })
		if len(wrong) < len(fewest) {
			fewest = wrong
		}
	}
	if len(fewest) == 0 {
		return nil
	}
	key := fewest[0]
	text := fmt.Sprintf("no moment from %s to %s fits %v; %s has %v after", stamp(from), stamp(to), fewest, key, m[key].ID)
	for _, c := range l.changes[key] {
		text += fmt.Sprintf(" %v at %s (answered: %t)", c.value.ID, stamp(c.call), c.applied != unanswered)
	}
	return fmt.Errorf("%s", text)
}

// inDoubt reports whether a change to that value has had no answer.
func (l *timeline) inDoubt(key string, value Value) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	return slices.ContainsFunc(l.changes[key], func(c *keyChange) bool { return c.value == value && c.applied == unanswered })
}
