package feed

import (
	"context"
	"slices"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/internal/flow"
)

// Homes reaches the targets.
type Homes interface {
	Clock(ctx context.Context, home ais.NodeID, q Query) (Clock, error)
	Part(ctx context.Context, home ais.NodeID, q Query) (Part, error)
}

// Read makes one attempt at the page after a cursor. The map must not be older than the bucket. After an error of kind
// StaleMap or Unavailable, a later attempt may succeed.
func Read(ctx context.Context, homes Homes, m *cmap.Map, b *ais.Bucket, text string, limit int) (*ais.ChangePage, error) {
	state, err := StateOf(b)
	if err != nil {
		return nil, err
	}
	c := cursor{epoch: state.Epoch}
	if text != "" {
		if c, err = decodeCursor(text, b); err != nil {
			return nil, err
		}
		if err := c.check(state, m.Generation()); err != nil {
			return nil, err
		}
	}
	if limit < 1 || limit > ais.ChangesMax {
		limit = ais.ChangesMax
	}
	g, err := gather(ctx, homes, m, b, c.at, limit)
	if err != nil {
		return nil, err
	}
	if text == "" {
		c.start = g.safe
	}
	var runs []Run
	for _, part := range g.parts {
		// A home may have dropped tombstones under a newer state than this node has.
		theirs, _ := parseState(part.State)
		if theirs.Epoch != state.Epoch {
			return nil, ais.Errorf(ais.StaleMap, "the feed of bucket %q has changed", b.Name)
		}
		if err := c.check(theirs, m.Generation()); err != nil {
			return nil, err
		}
		runs = append(runs, part.Run)
	}
	// Entries after the watermark are reported too, and again on the next page. They may have replaced earlier ones.
	run := Merge(limit, runs...)
	if g.safe != g.until {
		run.EndAt(g.safe)
	}
	page := &ais.ChangePage{More: run.Through != End()}
	if page.More && len(run.Entries) == 0 {
		return nil, ais.Errorf(ais.Unavailable, "the feed of bucket %q is waiting for the outcome of a write", b.Name)
	}
	for i := range run.Entries {
		page.Changes = append(page.Changes, run.Entries[i].change())
	}
	c.at = Min(run.Through, g.safe)
	page.Cursor = c.encode(b)
	return page, nil
}

// Tail returns a position up to which no record will appear any more. It fails unless every home is in sync and knows
// this revision of the bucket.
func Tail(ctx context.Context, homes Homes, m *cmap.Map, b *ais.Bucket) (Position, error) {
	// Twice, so that the result is after the start of every cursor that began during a backfill.
	if _, err := gather(ctx, homes, m, b, Position{}, 0); err != nil {
		return Position{}, err
	}
	g, err := gather(ctx, homes, m, b, Position{}, 0)
	return g.safe, err
}

// Divide returns a stamp that is at or above those of all earlier writes, and below those of all later ones, if epochs do
// not count. The bucket needs no feed. After an error of kind StaleMap or Unavailable, a later attempt may succeed.
//
// With homes whose counters are at 7 and 90, the stamp has the counter 90, and the first home goes on from there.
func Divide(ctx context.Context, homes Homes, m *cmap.Map, b *ais.Bucket) (ais.Stamp, error) {
	q := Query{Map: m.Version(), Bucket: b.ID, Revision: b.Revision}
	clocks, err := askAll(ctx, m, q, homes.Clock)
	if err != nil {
		return ais.Stamp{}, err
	}
	q.Until = slices.MaxFunc(clocks, func(a, b Clock) int { return a.Now.Compare(b.Now) }).Now
	if len(clocks) == 1 {
		return q.Until.Stamp(), nil
	}
	_, err = askAll(ctx, m, q, func(ctx context.Context, home ais.NodeID, q Query) (Clock, error) {
		_, _ = homes.Part(ctx, home, q) // it raises the counter even if it then fails, as during a backfill
		clock, err := homes.Clock(ctx, home, q)
		if err == nil && clock.Now.Less(q.Until) {
			err = ais.Errorf(ais.Unavailable, "node %s has not raised its counter", home)
		}
		return clock, err
	})
	return q.Until.Stamp(), err
}

// gathered is the result of the two rounds.
type gathered struct {
	parts []Part
	until Position // the watermark
	safe  Position // the earliest of the parts
}

func gather(ctx context.Context, homes Homes, m *cmap.Map, b *ais.Bucket, after Position, limit int) (g gathered, err error) {
	q := Query{Map: m.Version(), Bucket: b.ID, Revision: b.Revision, After: after, Limit: limit}
	clocks, err := askAll(ctx, m, q, homes.Clock)
	if err != nil {
		return g, err
	}
	q.Until = slices.MaxFunc(clocks, func(a, b Clock) int { return a.Now.Compare(b.Now) }).Now
	if q.Until.Less(after) {
		return g, errBehind()
	}
	g.until, g.safe = q.Until, q.Until
	if g.parts, err = askAll(ctx, m, q, homes.Part); err != nil {
		return g, err
	}
	for i := range g.parts {
		g.safe = Min(g.safe, g.parts[i].Safe)
	}
	return g, nil
}

// askAll asks every target that is the home of any slot. The first error ends the other calls.
func askAll[R any](ctx context.Context, m *cmap.Map, q Query, ask func(context.Context, ais.NodeID, Query) (R, error)) ([]R, error) {
	var ids []ais.NodeID
	for _, n := range m.Members() {
		if n.State == cmap.Alive {
			ids = append(ids, n.ID)
		}
	}
	if len(ids) == 0 {
		return nil, ais.Errorf(ais.Unavailable, "no target is alive")
	}
	return flow.Gather(ctx, len(ids), func(ctx context.Context, i int) (R, error) { return ask(ctx, ids[i], q) })
}
