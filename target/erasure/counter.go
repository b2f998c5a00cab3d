package erasure

import (
	"context"
	"math/rand/v2"
	"runtime"
	"sync"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	parallel "github.com/ais/ais/internal/flow"
	"github.com/ais/ais/target/erasure/tally"
)

// countPage is how many sets are counted at once. Changes of shards wait meanwhile.
const countPage = 256

// counter keeps the totals of this node's shards. It counts them in memory when the shelves or the placement have
// changed, and whoever needs the result drives that. From then on the folders pass each change through observe.
//
// Its lock comes before that of a folder, and is never held over I/O.
type counter struct {
	self    ais.NodeID
	current func() *cmap.Map

	mu      sync.Mutex
	shelves []Shelf
	epoch   uint64    // see tally.Totals
	m       *cmap.Map // the last with the placement of live
	live    *count    // nil until somebody asks
	second  *count    // nil unless an audit is counting again
}

// count is a book that has exactly the sets below next, or all once it is done.
type count struct {
	*tally.Book
	next ais.SetID
	done bool
}

func (c *count) covers(set ais.SetID) bool { return c != nil && (c.done || set < c.next) }

// arrange forgets the totals.
func (c *counter) arrange(shelves []Shelf) {
	for _, shelf := range shelves {
		shelf.Folder.Observe(c.observe)
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	c.shelves = shelves
	c.epoch = rand.Uint64()
	c.live = nil
	c.second = nil
}

// observe implements shard.Observer.
func (c *counter) observe(set ais.SetID, change func()) {
	c.mu.Lock()
	defer c.mu.Unlock()
	before := holdingOn(c.shelves, set)
	change()
	after := holdingOn(c.shelves, set)
	if after.Damaged != 0 {
		c.epoch++
	}
	for _, one := range []*count{c.live, c.second} {
		if one.covers(set) {
			one.Remove(one.Entry(set, before))
			one.Add(one.Entry(set, after))
		}
	}
}

func holdingOn(shelves []Shelf, set ais.SetID) tally.Holding {
	h := tally.Holding{Intact: make([]uint32, len(shelves))}
	for i, shelf := range shelves {
		intact, damaged := shelf.Folder.Of(set)
		h.Intact[i] = intact
		h.Damaged |= damaged
	}
	return h
}

func disksOf(shelves []Shelf) []tally.Disk {
	disks := make([]tally.Disk, len(shelves))
	for i, shelf := range shelves {
		disks[i] = tally.Disk{Filesystem: filesystemOf(shelves, i), Vacating: shelf.Leaving || shelf.Closed}
	}
	return disks
}

// follow begins a new count if the map has another placement. c.mu is held.
func (c *counter) follow() {
	m := c.current()
	if c.live == nil || m != c.m && c.live.Placement() != tally.Placement(m) {
		c.live = c.newCount(m)
		c.second = nil
	}
	c.m = m
}

func (c *counter) newCount(m *cmap.Map) *count {
	return &count{Book: tally.NewBook(m, c.self, disksOf(c.shelves))}
}

// advance adds a page to a count, and reports whether that is done. c.mu is held.
func (c *counter) advance(one *count) bool {
	if one.done {
		return true
	}
	sets, next := pageOfSets(c.shelves, one.next, countPage)
	entry := func(i int) tally.Entry { return one.Entry(sets[i], holdingOn(c.shelves, sets[i])) }
	cores := max(1, runtime.GOMAXPROCS(0)/2) // the others serve clients
	for _, e := range parallel.Map(len(sets), cores, entry) {
		one.Add(e)
	}
	one.next = next
	one.done = next == 0
	return one.done
}

// step counts a page, and reports whether the totals are complete.
func (c *counter) step() bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.follow()
	return c.advance(c.live)
}

// finish counts until the totals are complete, or ctx ends.
func (c *counter) finish(ctx context.Context) {
	for done := false; !done && ctx.Err() == nil; {
		done = c.step()
	}
}

// answerPages bounds what is counted for one question.
const answerPages = 16

// totals answers a question, and returns the shelves that it is about.
func (c *counter) totals(q tally.Question) (*tally.Totals, []Shelf) {
	for range answerPages {
		if c.step() {
			break
		}
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	t := &tally.Totals{Shards: int64(shardsOn(c.shelves)), Epoch: c.epoch}
	for i, d := range disksOf(c.shelves) {
		state := uint64(d.Filesystem) << 1
		if d.Vacating {
			state++
		}
		t.Disks = tally.Fingerprint(tally.Fingerprint(t.Disks, uint64(c.shelves[i].Mountpath)), state)
	}
	if c.live != nil && c.live.done {
		c.live.Answer(q, t)
	}
	return t, c.shelves
}

// recount goes on with a second count by one page. At its end it reports whether the totals differed, and replaces them.
func (c *counter) recount() (done, differed bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.follow()
	if !c.advance(c.live) {
		return false, false
	}
	if c.second == nil {
		c.second = c.newCount(c.m)
	}
	if !c.advance(c.second) {
		return false, false
	}
	differed = !c.live.Equal(c.second.Book)
	if differed {
		c.epoch++
	}
	c.live = c.second
	c.second = nil
	return true, differed
}

// Recount compares this node's totals with a full count of its shards, and corrects them. If ctx ends first, done is
// false, and the next call goes on.
func (s *Sets) Recount(ctx context.Context) (done, differed bool) {
	for !done && ctx.Err() == nil {
		done, differed = s.counter.recount()
	}
	if differed {
		s.Changed()
	}
	return done, differed
}
