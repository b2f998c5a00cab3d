package replicate

import (
	"context"
	"slices"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/cmap/feed"
)

const (
	tallyAfter = 10 * time.Second // of lag
	tallyPages = 10               // in one round of the watch
)

// NeedsAfter returns the position after which the replication of a bucket needs its tombstones, because the destination
// is not known to have those deletions. It is feed.End for a bucket that is not replicated.
func NeedsAfter(v *control.View, b *ais.Bucket) feed.Position {
	record := v.Replications()[b.ID]
	if record == nil {
		return feed.End()
	}
	p := progressOf(record)
	cursor := p.settled(b)
	if p.KeepsReceipts {
		cursor = earlier(b, cursor, p.Receipts.Cursor)
	}
	for _, late := range p.Late {
		cursor = earlier(b, cursor, late.Cursor)
	}
	for _, e := range slices.Concat(p.Failed, p.Skipped) {
		if e.Deleted != nil {
			cursor = earlier(b, cursor, e.From)
		}
	}
	return positionOf(cursor, b)
}

func retentionOf(v *control.View) time.Duration {
	return v.Config().Get(control.FeedRetention).Duration()
}

// tally counts the deletions between the cursor of a replication and its own. It reads each change once, so a
// deletion that a write has replaced since stays counted until the replication has caught up.
type tally struct {
	Cursor    string `json:"cursor"`
	Deletions int    `json:"deletions"`
}

// count extends the tally of a replication that is behind.
func (n Needs) count(ctx context.Context, b *ais.Bucket, p *progress) {
	t := p.Tally
	if !positionOf(p.Cursor, b).Less(positionOf(t.Cursor, b)) {
		t = tally{Cursor: p.Cursor}
	}
	for range tallyPages {
		page, err := n.Feed.Changes(ctx, b.ID, t.Cursor, ais.ChangesMax)
		if err != nil || len(page.Changes) == 0 {
			return // the next round continues
		}
		t.Cursor = page.Cursor
		t.Deletions += deletionsIn(page)
		p.Tally = t
	}
}

// pass takes a page that was replicated out of the tally.
func (t *tally) pass(page *ais.ChangePage) {
	t.Deletions = max(t.Deletions-deletionsIn(page), 0)
	if !page.More {
		*t = tally{}
	}
}

func deletionsIn(page *ais.ChangePage) (count int) {
	for _, c := range page.Changes {
		if c.Kind != ais.ChangeWritten {
			count++
		}
	}
	return count
}

// listedDeletions counts the failed and skipped keys that have a deletion.
func (p *progress) listedDeletions() (count int) {
	for _, e := range slices.Concat(p.Failed, p.Skipped) {
		if e.Deleted != nil {
			count++
		}
	}
	return count
}
