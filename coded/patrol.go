package coded

import (
	"time"

	"github.com/ais/ais"
)

// The patrol names sets for a review at a constant rate, to find garbage whose release nobody has heard of.
const (
	patrolEvery = 8 * time.Second
	patrolSets  = 128
	patrolSaves = 64 // pages between two records of its position
)

// patrol is the position of a round through the sets of a node. The zero value begins where the last process has ended.
type patrol struct {
	next  ais.SetID
	pages int
}

// page returns the next sets. There is at least one shelf.
func (p *patrol) page(shelves []Shelf) (sets []ais.SetID) {
	if p.pages == 0 {
		p.next = shelves[0].Folder.Bookmark()
	}
	sets, p.next = pageOfSets(shelves, p.next, patrolSets)
	p.pages++
	if p.pages%patrolSaves == 0 {
		_ = shelves[0].Folder.SetBookmark(p.next) // a restart then repeats more
	}
	return sets
}
