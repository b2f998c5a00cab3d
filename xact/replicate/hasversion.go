package replicate

import (
	"context"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/internal/siteorder"
	"github.com/ais/ais/xact/replicate/sitelink"
)

// HasVersion reports whether the paired destination of a bucket has a version or delete marker. It changes nothing there.
func (n Needs) HasVersion(ctx context.Context, v *control.View, b *ais.Bucket, key string, id ais.VersionID) (bool, error) {
	d, err := n.destination(ctx, b)
	if err != nil {
		return false, err
	}
	peer, _ := PeerOf(v, b)
	link := sitelink.Link{Bucket: d.Bucket, From: sitelink.SiteOf(v, b), To: peer, Policy: sitelink.PolicyOf(b)}
	deletion := siteorder.Record{Kind: siteorder.Tombstone, Version: id, Created: ais.Stamp(id)}
	if id.IsNull() {
		deletion.Created = ais.MakeStamp(0, 0, 0, 1) // has no rank, and so matches any null version
	}
	reply, err := link.Offer(ctx, &sitelink.Offer{Record: deletion, Key: key, Ask: true})
	return reply.Result == sitelink.Wanted, err
}
