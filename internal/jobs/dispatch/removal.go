package dispatch

import (
	"context"

	"github.com/ais/ais"
	"github.com/ais/ais/control"
)

// Removal implements job.Removal.
type Removal struct {
	Access Access
	*control.Buckets
}

// AllowRemoval uses the starter's current policies, so that a new Deny or a revoked key stops a running job.
func (r Removal) AllowRemoval(ctx context.Context, x *control.Xaction, b *ais.Bucket, versions []ais.ListEntry, uploads []ais.Upload) error {
	c, err := r.Access.caller(ctx, x.Parameters)
	if err != nil {
		return err
	}
	if err := c.BecomeStarter(x.Parameters); err != nil {
		return err
	}
	return c.AllowRemoval(b, versions, uploads)
}
