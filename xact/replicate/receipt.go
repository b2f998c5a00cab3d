package replicate

import (
	"context"
	"encoding/json"
	"slices"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/cmap/feed"
	"github.com/ais/ais/internal/lifecycle"
	"github.com/ais/ais/xact/remote"
	"github.com/ais/ais/xact/replicate/sitelink"
)

// receiptTries bounds the renewals in a row that the destination may find outdated.
const receiptTries = 4

// receipts is what the sender remembers of its receipts at the destination. The destination's own word overrules it.
type receipts struct {
	// Serial is committed before a receipt with it is sent, so a destination with a higher one proves that this site has
	// gone back. It follows the clock, and so also orders the receipts of a history that a restore has undone.
	Serial int64 `json:"serial,omitempty"`

	// The last receipt that is known to be stored. Confirmed is 0 before the first.
	Confirmed int64  `json:"confirmed,omitempty"`
	Cursor    string `json:"cursor,omitempty"`
	Governs   bool   `json:"governs,omitempty"`

	Due      bool `json:"due,omitempty"`      // changes were replicated since
	Predated bool `json:"predated,omitempty"` // the destination got objects before its first receipt
	Undone   span `json:"undone,omitzero"`
}

// span is the receipts that were sent in the histories which restores of this site have undone.
type span struct {
	After  int64  `json:"after"`
	UpTo   int64  `json:"up_to"`
	Cursor string `json:"cursor"` // stands for theirs, which name positions of another history
}

// note is control.Receipt.Note.
type note struct {
	Bound   ais.ControlIndex `json:"bound"`
	Cursor  string           `json:"cursor"`            // every change before it is at the destination
	Expired []byte           `json:"expired"`           // feed.State.Expired at the time
	Differs bool             `json:"differs,omitempty"` // the destination was to be pruned
}

// governs reports whether the destination must leave the expiry of its copies to this bucket. Site settings can bring
// it a rule before the next receipt. A destination that replicates back knows that by itself.
func (p *progress) governs(v *control.View, b *ais.Bucket) bool {
	at, _ := remote.ParseLocation(b.ReplicatesTo()) // it was checked when it was set
	_, carried := v.SiteLink(at.Remote)
	return p.Mode == modeVersions && !p.Mutual && (carried || b.Properties[lifecycle.Property] != "")
}

// receiptDue reports whether the destination's receipt is to be renewed.
func (p *progress) receiptDue(v *control.View, b *ais.Bucket) bool {
	return p.KeepsReceipts && (p.Receipts.Due || p.Receipts.Governs != p.governs(v, b))
}

func (r *run) confirmIfDue(ctx context.Context) error {
	b, err := r.env.Bucket(r.bucket.ID)
	if err != nil || !r.receiptDue(r.env.State.View(), b) {
		return err
	}
	return r.confirm(ctx)
}

// confirm renews the receipt at the destination. Whatever that turns out to lack is replayed.
func (r *run) confirm(ctx context.Context) error {
	if !r.KeepsReceipts {
		return nil
	}
	if r.held == nil {
		if err := r.inquire(ctx, nil); err != nil {
			return err
		}
	}
	for range receiptTries {
		b, err := r.env.Bucket(r.bucket.ID)
		if err != nil {
			return err
		}
		state, err := feed.StateOf(b)
		if err != nil {
			return err
		}
		governs := r.governs(r.env.State.View(), b)
		r.Backlog = r.backlog.rewind()
		r.reconcile(ctx, state.Expired)
		r.PruneNeeded = r.PruneNeeded || governs && r.held.Receipt.Lapsed
		stored, err := r.renew(ctx, state.Expired, governs)
		if err != nil || stored {
			return err
		}
	}
	return ais.Errorf(ais.Unavailable, "the cluster map of the destination keeps changing")
}

func (r *run) renew(ctx context.Context, expired feed.Position, governs bool) (stored bool, _ error) {
	own, held := &r.Receipts, r.held
	own.Serial = max(own.Serial+1, held.Receipt.Serial+1, time.Now().UnixMicro())
	if err := r.commit(ctx); err != nil {
		return false, err
	}
	n := note{Bound: r.bound, Cursor: r.delivered(r.bucket), Expired: expired[:], Differs: r.PruneNeeded || r.DataLost}
	text, _ := json.Marshal(n) // no field can fail
	renewal := &sitelink.Renewal{Replaces: held.Receipt, Map: held.Map, Serial: own.Serial, Note: string(text), First: own.succeeds(held)}
	if governs {
		renewal.GovernsSeconds = int64(retentionOf(r.env.State.View()) / time.Second)
	}
	if err := r.inquire(ctx, renewal); err != nil || r.held.Receipt.Serial != own.Serial {
		return false, err
	}
	own.Confirmed = own.Serial
	own.Cursor = n.Cursor
	own.Governs = governs
	own.Due = false
	r.confirmed = time.Now()
	r.changed = true
	return true, nil
}

// succeeds reports whether the sender's next receipt is to remove those of other senders, which would hold up the expiry
// of their copies. Its first one does. So does the first after a restore has brought back earlier ones in place of its own.
// Later ones stay, or two senders would remove each other's for ever.
func (own *receipts) succeeds(held *sitelink.Answer) bool {
	earlierOnes := held.OthersSerial != 0 && held.OthersSerial < own.Confirmed
	return own.Confirmed == 0 || held.Receipt.Serial == 0 && earlierOnes
}

// inquire sets r.held.
func (r *run) inquire(ctx context.Context, renewal *sitelink.Renewal) error {
	d, err := r.destination(ctx, r.bucket)
	if err != nil {
		return err
	}
	own := sitelink.SiteOf(r.env.State.View(), r.bucket)
	a, err := d.link().Inquire(ctx, sitelink.Inquiry{From: own, Prefix: d.at.Prefix, Renew: renewal})
	if err != nil {
		return err
	}
	if r.replaced(a.Pairing) {
		return ais.Errorf(ais.Unavailable, "the destination was replaced, or has lost data") // the next run greets it
	}
	r.held = &a
	return nil
}

// reconcile compares the destination's receipt with what this site remembers. expired is that of the feed.
func (r *run) reconcile(ctx context.Context, expired feed.Position) {
	own, held := &r.Receipts, r.held.Receipt
	var n note
	_ = json.Unmarshal([]byte(held.Note), &n) // an unreadable one is of no binding
	if held.Serial == 0 && r.held.Others {    // this bucket takes the place of another, whose objects are there
		r.lose()
	}
	switch {
	case held.Serial == 0 && own.Confirmed == 0:
		own.Predated = r.Cursor != ""
	case held.Serial == 0:
		r.PruneNeeded = r.PruneNeeded || own.Predated && r.DeletesAfter.Less(expired)
		r.resync(false)
	case held.Serial > own.Serial && n.Bound >= r.bound:
		r.wentBack(r.bucket, max(held.Serial, time.Now().UnixMicro()))
	case own.Undone.After < held.Serial && held.Serial <= own.Undone.UpTo:
		r.lose()
		r.replayFrom(r.bucket, own.Undone.Cursor)
	case n.Bound != r.bound:
		r.PruneNeeded = r.PruneNeeded || n.Differs || r.deletedAfter(ctx, n.Cursor)
		if own.Confirmed != 0 {
			r.resync(false)
		}
	case held.Serial != own.Serial || held.Map != r.held.Map:
		// After a start, the destination may be a backup that was taken since this very receipt.
		r.fallBackTo(r.bucket, n, expired)
	}
}

// wentBack notes that this site has sent receipts up to a serial number which it does not remember.
func (p *progress) wentBack(b *ais.Bucket, upTo int64) {
	own := &p.Receipts
	if own.Undone == (span{}) {
		own.Undone = span{After: own.Serial, Cursor: own.Cursor}
	}
	own.Undone.UpTo = upTo
	own.Serial = upTo
	p.lose()
	p.replayFrom(b, own.Cursor)
}

// fallBackTo has all changes after a receipt sent again.
func (p *progress) fallBackTo(b *ais.Bucket, n note, expired feed.Position) {
	var then feed.Position
	copy(then[:], n.Expired)
	purged := then.Less(expired) && positionOf(n.Cursor, b).Less(expired)
	p.PruneNeeded = p.PruneNeeded || purged || n.Differs && !p.DataLost
	p.replayFrom(b, n.Cursor)
}

// deletedAfter reports whether the bucket may have had a deletion after a cursor of an earlier replication.
func (r *run) deletedAfter(ctx context.Context, cursor string) bool {
	page, err := r.Feed.Changes(ctx, r.bucket.ID, cursor, ais.ChangesMax)
	return err != nil || page.More || slices.ContainsFunc(page.Changes, func(c ais.Change) bool {
		return c.Kind != ais.ChangeWritten && !r.DeletesAfter.Less(feed.PositionOf(c.Stamp, 0))
	})
}

// delivered returns the cursor for a receipt. It stays before the listed keys, whose retry a restore could undo. In the
// mode current a skipped write is not retried with success: the key has to change.
func (p *progress) delivered(b *ais.Bucket) string {
	cursor := p.settled(b)
	for i, e := range slices.Concat(p.Failed, p.Skipped) {
		if i < len(p.Failed) || e.Deleted != nil || p.Mode == modeVersions {
			cursor = earlier(b, cursor, e.From)
		}
	}
	return cursor
}
