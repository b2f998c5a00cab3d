package top

import "hash/maphash"

const (
	tableSets = 32
	setSize   = 8
)

// table keeps the counts of the keys with the most load. It is the Space-Saving algorithm of Metwally, Agrawal and
// El Abbadi within each set, so that a new key costs a few comparisons and no allocation.
type table[K comparable] [tableSets][setSize]entry[K]

type entry[K comparable] struct {
	key    K
	weight int64 // the load of this key and of those that it has displaced; 0 if the entry is free
	counts Counts
}

func (t *table[K]) add(seed maphash.Seed, key K, c *Counts) {
	e := t.find(seed, key)
	e.weight += c.load()
	e.counts.Add(c)
}

func (t *table[K]) find(seed maphash.Seed, key K) *entry[K] {
	set := &t[maphash.Comparable(seed, key)%tableSets]
	lightest := &set[0]
	for i := range set {
		e := &set[i]
		if e.key == key {
			return e
		}
		if e.weight < lightest.weight {
			lightest = e
		}
	}
	lightest.key = key
	lightest.counts = Counts{}
	return lightest
}

func (t *table[K]) appendRows(rows []Row, name func(K) string) []Row {
	for i := range t {
		for _, e := range &t[i] {
			if e.weight > 0 {
				rows = append(rows, Row{Name: name(e.key), Counts: e.counts})
			}
		}
	}
	return rows
}
