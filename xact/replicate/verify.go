package replicate

import (
	"context"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/xact/replicate/sitelink"
)

// laggingAfter is the lag from which the other site no longer applies its lifecycle rules.
const laggingAfter = 10 * time.Minute

// Verify asks an ais destination whether it agrees with a status that would be synced, and notes why if it does not.
// The caller has set s.Changes.
func (n Needs) Verify(ctx context.Context, v *control.View, b *ais.Bucket, s *Status) {
	p := s.progress
	if s.State() != StateSynced || p.Peer == 0 {
		return
	}
	a, err := n.ask(ctx, v, b, p, sitelink.Inquiry{Back: true})
	switch {
	case err != nil:
		s.WaitsFor = "an answer of the destination"
	case p.outdated(v, b, a):
		s.WaitsFor = "a comparison with the destination, which is not as this site has left it"
	case a.Back == nil:
	case a.Back.State == StateIncomplete:
		s.WaitsFor = "an operator at the destination, whose replication to this bucket is incomplete"
		s.otherIncomplete = true
	case a.Back.State != StateSynced || refills(v, b, a):
		s.WaitsFor = "the changes of the destination, which replicates to this bucket"
	}
}

// CaughtUp returns nil unless the bucket may lack more than the latest changes of a destination that replicates back,
// also through a ring: during an outage, and after a restore until it is refilled. A destination without receipts is not asked.
func (n Needs) CaughtUp(ctx context.Context, v *control.View, b *ais.Bucket) error {
	record := v.Replications()[b.ID]
	if record == nil {
		return nil
	}
	p := progressOf(record)
	if !p.KeepsReceipts {
		return nil
	}
	a, err := n.ask(ctx, v, b, p, sitelink.Inquiry{Back: true, Around: sitelink.HopsMax})
	if err != nil {
		return err
	}
	if a.Back != nil && (a.Back.Lagging || refills(v, b, a)) {
		return ais.Errorf(ais.Unavailable, "its replication to this bucket is behind")
	}
	return nil
}

// refills reports whether the bucket may lack changes that the destination believes to have sent. v is older than a.
func refills(v *control.View, b *ais.Bucket, a sitelink.Answer) bool {
	held := v.Receipt(b.ID, uint64(a.Back.Site))
	restarted := held.Map != v.Map().Version()
	return held.Serial < a.Back.Confirmed || restarted && a.Back.State != StateSynced || a.Back.Losses != sitelink.LossesOf(v, b)
}

// Direction implements sitelink.Outbound.
func (n Needs) Direction(ctx context.Context, v *control.View, b *ais.Bucket) *sitelink.Direction {
	s, err := StatusOf(v, b, time.Now())
	if err != nil {
		return nil
	}
	if _, _, err := n.PendingChanges(ctx, s); err != nil {
		s.Changes = -1
	}
	p := s.progress
	late := p.Behind != 0 && time.Since(time.Unix(p.Behind, 0)) > laggingAfter
	return &sitelink.Direction{Site: sitelink.SiteOf(v, b), State: s.State(), Confirmed: p.Receipts.Confirmed, Losses: p.PeerLosses,
		Lagging: late || p.Failures > 0 || p.Replay != nil && p.Replay.Refills || p.Cursor == ""}
}

// ask returns what an ais destination says of itself now. It fills in who sends q.
func (n Needs) ask(ctx context.Context, v *control.View, b *ais.Bucket, p *progress, q sitelink.Inquiry) (a sitelink.Answer, _ error) {
	d, err := n.destination(ctx, b)
	if err != nil {
		return a, err
	}
	if p.KeepsReceipts {
		q.From = sitelink.SiteOf(v, b)
		q.Prefix = d.at.Prefix
		return d.link().Inquire(ctx, q)
	}
	a.Pairing, err = d.link().Status(ctx)
	return a, err
}

// outdated reports whether an answer of the destination calls for a job.
func (p *progress) outdated(v *control.View, b *ais.Bucket, a sitelink.Answer) bool {
	g := greeting{own: sitelink.Pairing{Site: sitelink.SiteOf(v, b)}, theirs: a.Pairing}
	if p.replaced(g.theirs) || p.Mutual != g.mutual() || p.KeepsReceipts != g.theirs.Receipts {
		return true
	}
	return p.KeepsReceipts && (a.Receipt.Serial != p.Receipts.Serial || a.Receipt.Lapsed && p.governs(v, b))
}
