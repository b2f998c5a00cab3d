package erasure

import (
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
)

// The patrol names sets for a review at a constant rate, to find garbage whose release nobody has heard of.
const (
	patrolEvery   = 8 * time.Second
	patrolSets    = 128
	patrolTargets = 16 // that are asked for each tick
	patrolSaves   = 64 // pages between two records of its position
)

// patrol is the position of a round through the sets of a node. The zero value begins where the last process has ended.
type patrol struct {
	next  ais.SetID
	ticks int
	pages int
}

// tick returns the sets that are to be reviewed after patrolEvery. A review asks all targets, so in a larger cluster
// there are fewer and longer pages.
func (p *patrol) tick(m *cmap.Map, shelves []Shelf) []ais.SetID {
	if fitOnePage(shelves) || !calm(m) {
		return nil
	}
	p.ticks++
	stride := 1 + len(m.Targets())/patrolTargets
	if p.ticks%stride != 0 {
		return nil
	}
	return p.page(shelves, min(stride*patrolSets, setsAtOnce))
}

// page returns the next sets. There is at least one shelf.
func (p *patrol) page(shelves []Shelf, limit int) (sets []ais.SetID) {
	if p.pages == 0 {
		p.next = shelves[0].Folder.Bookmark()
	}
	sets, p.next = pageOfSets(shelves, p.next, limit)
	p.pages++
	if p.pages%patrolSaves == 0 {
		_ = shelves[0].Folder.SetBookmark(p.next) // a restart then repeats more
	}
	return sets
}
