package replicate

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/cmap/feed"
	"github.com/ais/ais/internal/siteorder"
	"github.com/ais/ais/xact/remote"
	"github.com/ais/ais/xact/replicate/sitelink"
)

// What a replication copies. That is decided when it first reaches its destination.
const (
	modeVersions = "versions" // every version, to a paired bucket
	modeCurrent  = "current"  // the current objects, through S3
)

const greetEvery = 30 * time.Second

// propertyStart is a cursor of the bucket's feed from when its destination was set, if the feed was on by then.
const propertyStart = "replicate-start"

// PeerOf returns the bucket that a bucket replicates to, if that is known, and whether it sends only current objects.
func PeerOf(v *control.View, b *ais.Bucket) (peer siteorder.Site, current bool) {
	record := v.Replications()[b.ID]
	if record == nil {
		return 0, false
	}
	p := progressOf(record)
	return p.Peer, p.Mode == modeCurrent
}

// greeting is what a bucket and its destination have agreed on.
type greeting struct {
	own, theirs sitelink.Pairing // theirs is zero for another store
	obstacle    string           // why versions cannot be sent
	ring        bool             // the destination replicates to the bucket through others
	routeBroken bool             // that could not be found out
}

func (g *greeting) mutual() bool { return g.theirs.Peer == g.own.Site && g.theirs.Site != g.own.Site }

// paired returns the bucket as it must be before it sends versions, and whether that is a change.
func (g *greeting) paired(b *ais.Bucket) (ais.Bucket, bool) {
	founder := cmp.Or(g.theirs.Founder, g.own.Founder)
	return sitelink.Paired(*b, founder), g.obstacle == "" && (!b.Paired() || founder != g.own.Founder)
}

// greet asks the destination what it is, and pairs it unless mode is modeCurrent. It fails rather than pair
// with a site before release 0.6.0, or send it only current objects instead.
func (n Needs) greet(ctx context.Context, v *control.View, b *ais.Bucket, mode string) (g greeting, err error) {
	d, err := n.destination(ctx, b)
	if err == nil {
		err = d.probe(ctx, b)
	}
	if err != nil {
		return g, err
	}
	g.own.Site = sitelink.SiteOf(v, b)
	link := d.link()
	if !d.HidesKeys() {
		g.theirs, err = link.Status(ctx)
	}
	if remote.VerdictOf(err) == remote.Away && mode != modeVersions && d.Probe(ctx, d.at.Prefix) == nil {
		if g.theirs, err = link.Status(ctx); err != nil { // a balancer may serve only the paths of buckets
			err = d.Probe(ctx, d.at.Prefix)
		}
	}
	mayBeSite := g.theirs.Site != 0 || ais.NounOf(err) == remote.NounUnsupported // the first releases lack the route
	if mayBeSite && mode != modeCurrent && !b.Retains() && d.at.Prefix == "" {
		if err := d.CheckSite(ctx); err != nil {
			return g, err
		}
	}
	switch {
	case err != nil && (mode == modeVersions || !declined(err)):
		return g, err
	case g.theirs.Site == 0:
		g.obstacle = "the destination is no ais cluster that takes versions"
	case mode == modeCurrent || n.Objects == nil:
		g.obstacle = "the replication began without versions"
	case b.Retains():
		g.obstacle = "the bucket has undo or snapshots"
	case d.at.Prefix != "":
		g.obstacle = "the destination has a prefix"
	default:
		if g.own, err = sitelink.Describe(ctx, v, n.Objects, b); err != nil {
			return g, err
		}
		if g.obstacle = sitelink.Obstacle(g.own, g.theirs); g.obstacle == "" && !g.own.Paired && g.theirs.Founder != 0 && n.holdsCopies(ctx, b) {
			g.obstacle = "the bucket holds copies that were made without versions"
		}
	}
	if g.mutual() && g.theirs.Current {
		g.obstacle = "the other direction copies only current objects"
	}
	if policy := sitelink.PolicyOf(b); policy == g.theirs.Policy {
		g.own.Policy = policy
	}
	if g.obstacle == "" && (mode == "" || !g.theirs.Serves(g.own)) {
		switch theirs, err := link.Pair(ctx, g.own); {
		case declined(err):
			g.obstacle = reason(err)
		case err != nil:
			return g, err
		default:
			g.theirs = theirs
		}
	}
	switch {
	case g.obstacle != "" && g.mutual():
		return g, ais.Errorf(ais.Invalid, "%s replicates to this bucket, and both directions would undo writes, because %s", d.at, g.obstacle)
	case g.obstacle != "" && mode == modeVersions:
		return g, ais.Errorf(ais.Invalid, "versions can no longer be replicated, because %s: change that, or remove the destination and set it again", g.obstacle)
	}
	err = g.checkRing(ctx, d)
	return g, err
}

// holdsCopies reports whether the first objects of a bucket include a copy that came through S3. Pairing it with the
// bucket of the originals would replace each of those with its copy, which is later.
func (n Needs) holdsCopies(ctx context.Context, b *ais.Bucket) bool {
	page, err := n.Objects.List(ctx, &ais.ListRequest{Bucket: b, Limit: spotKeys})
	return err == nil && slices.ContainsFunc(page.Entries, func(e ais.ListEntry) bool {
		r, err := n.Objects.Open(ctx, b, e.Name, nil)
		return err == nil && r.Close() == nil && isCopy(r.Object())
	})
}

// declined reports whether the destination has answered that it takes no versions from this key.
func declined(err error) bool {
	noun := ais.NounOf(err)
	return noun == remote.NounUnsupported || noun == remote.NounDenied || noun == remote.NounRefused
}

// Prepare completes a bucket that gets a new destination. With ask, it pairs the two buckets at once if it can, and
// otherwise returns a warning for a destination that is an ais cluster.
func (n Needs) Prepare(ctx context.Context, v *control.View, b *ais.Bucket, ask bool) (warnings []string, _ error) {
	b.Properties = maps.Clone(b.Properties)
	delete(b.Properties, propertyStart)
	if page, err := n.Feed.Changes(ctx, b.ID, "", 1); err == nil { // without it, deletions count from the first job on
		b.Properties[propertyStart] = page.Cursor
	}
	if !ask {
		return nil, nil
	}
	if err := n.checkOrigin(ctx, v, b); err != nil {
		return nil, err
	}
	g, err := n.greet(ctx, v, b, "")
	if err != nil {
		return nil, err
	}
	if next, changed := g.paired(b); changed {
		*b = next
	}
	if g.obstacle != "" && g.theirs.Site != 0 {
		warnings = append(warnings, "only current objects are replicated, without their history and locks, because "+g.obstacle)
	}
	return warnings, nil
}

// findStart sets the position from which deletions are replicated, before the destination can delay that.
func (r *run) findStart(ctx context.Context) (err error) {
	if r.DeletesAfter != (feed.Position{}) {
		return nil
	}
	cursor := r.bucket.Properties[propertyStart]
	page, err := r.read(ctx, cursor)
	if cursor != "" && ais.NounOf(err) == ais.NounCursor {
		r.noteLossSince(cursor)
		page, err = r.read(ctx, "")
	}
	if err == nil && r.DeletesAfter == (feed.Position{}) {
		_, r.DeletesAfter, err = feed.Span(page.Cursor, r.bucket)
	}
	return err
}

// noteLossSince sets LossEnded for a bucket that was restored to a state from before its first run.
func (r *run) noteLossSince(cursor string) {
	state, _ := feed.StateOf(r.bucket) // reading the feed reports the errors
	_, start, _ := feed.Span(cursor, r.bucket)
	if end := (history{Epoch: state.Epoch}).endOfLoss(r.env.State.View(), state); start.Less(end) {
		r.LossEnded = end
	}
}

// renewPairing greets the destination, if that was not done lately or the bucket's settings have changed.
func (r *run) renewPairing(ctx context.Context) error {
	b, err := r.env.Bucket(r.bucket.ID)
	if err = cmp.Or(err, r.checkBound()); err != nil || b.Revision == r.GreetedAs && time.Since(r.greeted) < greetEvery {
		return err
	}
	if r.Mode == "" && r.CursorTime != 0 {
		r.Mode = modeCurrent
	}
	g, err := r.greet(ctx, r.env.State.View(), b, r.Mode)
	if err != nil {
		if r.Mode == modeCurrent && g.mutual() {
			r.Peer = g.theirs.Site // it stops the other direction too, which would send this one's stale copies back
		}
		return err
	}
	if g.routeBroken && r.Cursor == "" && len(r.env.State.View().Receipts(b.ID)) > 0 {
		return ais.Errorf(ais.Unavailable, "a site behind the destination does not answer, so a ring that undoes writes cannot be ruled out")
	}
	if next, changed := g.paired(b); changed {
		if b, err = r.env.UpdateBucket(ctx, next); err != nil {
			return err
		}
		if err := r.env.Reach(ctx, b.Revision); err != nil {
			return err
		}
	}
	if r.Mode, r.Obstacle, r.Mutual = modeVersions, cmp.Or(r.Obstacle, g.obstacle), g.mutual(); g.obstacle != "" {
		r.Mode = modeCurrent
	}
	r.meet(g, b)
	known := r.Peer == g.theirs.Site
	if r.Peer, r.PeerLosses = g.theirs.Site, g.theirs.Losses; known {
		r.greeted, r.GreetedAs = time.Now(), b.Revision
		return nil
	}
	// Of two sites that begin to replicate to each other at once, one must see the other before it sends.
	if err := r.commit(ctx); err != nil {
		return err
	}
	return r.renewPairing(ctx)
}

// meet takes over what a greeting has shown of the destination.
func (r *run) meet(g greeting, b *ais.Bucket) {
	// No receipt says how far disks have gone back, so they may lack any deletion whose tombstone has expired.
	if r.Peer == g.theirs.Site && sitelink.NotedLoss(r.PeerLosses) != sitelink.NotedLoss(g.theirs.Losses) {
		state, _ := feed.StateOf(b) // reading the feed reports the error
		r.PruneNeeded = r.PruneNeeded || r.DeletesAfter.Less(state.Expired)
	}
	if r.replaced(g.theirs) || r.KeepsReceipts && !g.theirs.Receipts {
		r.resync(false)
		r.held = nil
	}
	r.Receipts.Predated = r.Receipts.Predated && r.Peer == g.theirs.Site
	r.KeepsReceipts = g.theirs.Receipts
	r.Ring = g.ring || r.Ring && g.routeBroken
	r.DataLost = r.DataLost && !r.getsBack()
}

// replaced reports whether an ais destination is another bucket now, or has lost data.
func (p *progress) replaced(theirs sitelink.Pairing) bool {
	return p.Peer != 0 && theirs.Site != 0 && (p.Peer != theirs.Site || p.PeerLosses != theirs.Losses)
}
