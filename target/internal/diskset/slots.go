package diskset

import (
	"sync"

	"github.com/ais/ais"
)

// slotGroups sorts slots by a key.
type slotGroups[K comparable] map[K]*ais.SlotSet

// of returns the group of a key, which it creates if necessary.
func (g slotGroups[K]) of(key K) *ais.SlotSet {
	if g[key] == nil {
		g[key] = &ais.SlotSet{}
	}
	return g[key]
}

func (g slotGroups[K]) add(key K, slots []ais.Slot) {
	group := g.of(key)
	for _, slot := range slots {
		group.Add(slot)
	}
}

// addAll adds the slots of one set to another.
func addAll(to, from *ais.SlotSet) {
	for word := range to {
		to[word] |= from[word]
	}
}

// sharedSlots is a set of slots that is safe for concurrent use. The zero value is empty.
type sharedSlots struct {
	mu    sync.Mutex
	slots ais.SlotSet
}

func (s *sharedSlots) has(slot ais.Slot) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.slots.Has(slot)
}

func (s *sharedSlots) add(slots ...ais.Slot) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, slot := range slots {
		s.slots.Add(slot)
	}
}

func (s *sharedSlots) remove(slots ...ais.Slot) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, slot := range slots {
		s.slots.Remove(slot)
	}
}

func (s *sharedSlots) clear() {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.slots = ais.SlotSet{}
}

func (s *sharedSlots) snapshot() *ais.SlotSet {
	s.mu.Lock()
	defer s.mu.Unlock()
	return new(s.slots)
}
