package replicate

import (
	"context"
	"slices"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/xact/replicate/sitelink"
)

// Each site on a route waits less long for the rest than the one before it.
const (
	routeMax    = 8 * time.Second
	routeMargin = 400 * time.Millisecond
)

// Route implements sitelink.Outbound. It asks the sites themselves, so that the replication that closes a ring sees all of it.
func (n Needs) Route(ctx context.Context, v *control.View, b *ais.Bucket, via []sitelink.Hop) sitelink.Route {
	if b.ReplicatesTo() == "" {
		return sitelink.Route{}
	}
	ctx, cancel := context.WithTimeout(ctx, routeMax-time.Duration(len(via))*routeMargin)
	defer cancel()
	d, err := n.destination(ctx, b)
	if err != nil {
		return sitelink.Route{Broken: true}
	}
	peer, current := PeerOf(v, b)
	if current && peer == 0 { // another kind of store
		return sitelink.Route{}
	}
	theirs, err := d.link().Status(ctx)
	if err != nil {
		return sitelink.Route{Broken: !declined(err)}
	}
	return d.route(ctx, theirs, current, append(slices.Clip(via), sitelink.Hop{Site: sitelink.SiteOf(v, b)}))
}

// route returns the destination and the buckets after it. via ends with the bucket that sends to it.
func (d destination) route(ctx context.Context, theirs sitelink.Pairing, current bool, via []sitelink.Hop) sitelink.Route {
	route := sitelink.Route{Hops: []sitelink.Hop{{Site: theirs.Site, Current: current}}}
	switch {
	case slices.Contains(via, sitelink.Hop{Site: theirs.Site}) || len(via) > sitelink.HopsMax:
	case theirs.Receipts && theirs.Forwards:
		a, err := d.link().Inquire(ctx, sitelink.Inquiry{From: via[len(via)-1].Site, Via: via})
		route.Hops = append(route.Hops, a.Route.Hops...)
		route.Broken = a.Route.Broken || err != nil
	case theirs.Peer != 0: // it names only the next one
		route.Hops = append(route.Hops, sitelink.Hop{Site: theirs.Peer, Current: theirs.Current})
	}
	return route
}

// Around implements sitelink.Outbound. It returns the direction of the first bucket on the way to q.From that lags, or else
// of the last one. It is nil if the way does not lead there, or passes a site without receipts.
func (n Needs) Around(ctx context.Context, v *control.View, b *ais.Bucket, q sitelink.Inquiry) *sitelink.Direction {
	ctx, cancel := context.WithTimeout(ctx, routeMax)
	defer cancel()
	own := n.Direction(ctx, v, b)
	if own == nil || own.Lagging {
		return own
	}
	p := progressOf(v.Replications()[b.ID])
	if !p.KeepsReceipts {
		return nil
	}
	a, err := n.ask(ctx, v, b, p, sitelink.Inquiry{})
	if err != nil || p.replaced(a.Pairing) || a.Receipt.Serial < own.Confirmed { // the next bucket is yet to be refilled
		own.Lagging = true
		return own
	}
	d, err := n.destination(ctx, b)
	if err == nil {
		a, err = d.link().Inquire(ctx, sitelink.Inquiry{From: q.From, Back: true, Around: q.Around - 1})
	}
	if err != nil {
		own.Lagging = true
		return own
	}
	return a.Back
}

// checkRing fails if the bucket's changes would return to it through a replication of only current objects, which
// cannot tell them from later ones.
func (g *greeting) checkRing(ctx context.Context, d destination) error {
	if g.theirs.Site == 0 || g.theirs.Site == g.own.Site || g.mutual() {
		return nil
	}
	route := d.route(ctx, g.theirs, g.obstacle != "", []sitelink.Hop{{Site: g.own.Site}})
	g.routeBroken = route.Broken
	g.ring = route.Hops[len(route.Hops)-1].Site == g.own.Site
	if g.ring && slices.ContainsFunc(route.Hops, func(h sitelink.Hop) bool { return h.Current }) {
		return ais.Errorf(ais.Invalid, "%s leads back to this bucket, and the ring would undo writes, because a part of it copies only current objects: "+
			"remove one destination", d.at)
	}
	return nil
}
