package restorecheck

import (
	"context"
	"errors"
	"maps"
	"slices"
	"sync"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/flow"
)

// DoubtPause is how long a target must begin no backfill after Claims.Doubt. It could otherwise get the claim back from
// a node that has yet to withdraw it. It covers two attempts to tell that node.
const DoubtPause = retryLate + 3*statusTimeout

// doubtQueue holds the doubts whose claims have not been withdrawn yet.
type doubtQueue struct {
	mu     sync.Mutex
	doubts []Doubt
	tried  int // of the oldest so many, the target has withdrawn its own claims, or has failed to
}

func (q *doubtQueue) add(d Doubt) {
	q.mu.Lock()
	defer q.mu.Unlock()
	q.doubts = append(q.doubts, d)
}

// pending returns the doubts, oldest first. The caller must not change them.
func (q *doubtQueue) pending() []Doubt {
	q.mu.Lock()
	defer q.mu.Unlock()
	return q.doubts
}

func (q *doubtQueue) empty() bool { return len(q.pending()) == 0 }

// untried returns the doubts that recordDoubts has not dealt with yet. The caller must not change them.
func (q *doubtQueue) untried() []Doubt {
	q.mu.Lock()
	defer q.mu.Unlock()
	return q.doubts[q.tried:]
}

func (q *doubtQueue) setTried(count int) {
	q.mu.Lock()
	defer q.mu.Unlock()
	q.tried = count
}

func (q *doubtQueue) removeOldest(count int) {
	q.mu.Lock()
	defer q.mu.Unlock()
	q.doubts = slices.Clone(q.doubts[count:])
	q.tried = 0
}

// recordDoubts withdraws the claims that are in doubt, here and on the nodes that may have copied them. After a failure
// the doubts stay for the next call, and the target serves meanwhile: a full disk must still accept deletes.
func (c *Checker) recordDoubts(ctx context.Context) {
	doubts := c.doubts.pending()
	if len(doubts) == 0 {
		return
	}
	ownErr := c.disks.Doubt(ctx, doubts)
	c.doubts.setTried(len(doubts))
	heirsErr := c.tellHeirs(ctx, doubts)
	if err := errors.Join(ownErr, heirsErr); err != nil {
		c.Log.Warn("cannot record which slots need a backfill", "err", err)
		return
	}
	c.Log.Info("other replicas have last writes that this target lacks: backfilling their slots", "records", len(doubts))
	c.doubts.removeOldest(len(doubts))
}

// tellHeirs sends each doubt to the live nodes that may have backfilled its map from this target.
func (c *Checker) tellHeirs(ctx context.Context, doubts []Doubt) error {
	m := c.disks.Map()
	byHeir := map[ais.NodeID][]Doubt{}
	for _, d := range doubts {
		h := historyOf(m, slotKey{d.Slot, uint8(d.Copies)})
		for _, id := range h.heirs(d.Map) {
			if id != c.disks.Self && alive(m, id) {
				byHeir[id] = append(byHeir[id], d)
			}
		}
	}
	heirs := slices.Sorted(maps.Keys(byHeir))
	errs := flow.Map(len(heirs), flow.Unlimited, func(i int) error {
		return c.peer(heirs[i]).doubt(ctx, byHeir[heirs[i]])
	})
	return errors.Join(errs...)
}
