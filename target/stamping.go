package target

import (
	"context"

	"github.com/ais/ais"
)

// stamping counts a write about to be stamped in its slot: this target must be the home and may serve. If the slot has
// moved to another mountpath, nothing is counted: the name is to be latched there. A body that lies on the old one already
// is lost with it.
func (t *Target) stamping(ctx context.Context, o *operation) (moved bool, err error) {
	expired, err := t.leaseForWrite()
	if err != nil {
		return false, err
	}
	permit, lead, err := o.s.BeginWrite(ctx, o.bucket, o.lead, o.copies, expired)
	if err != nil {
		return false, err
	}
	if lead == nil {
		o.permit = permit
		return false, nil
	}
	o.lead = lead
	if o.staged {
		return false, ais.Errorf(ais.Unavailable, "the mountpath of slot %d failed while it held the request body", o.s.ID())
	}
	return true, nil
}

// leaseForWrite returns the error of the lease, for which it may wait, and an error if the target is still starting.
func (t *Target) leaseForWrite() (expired, err error) {
	expired = t.opt.Lease()
	if err := t.beginning(); err != nil {
		return nil, ais.Errorf(ais.StaleMap, "%w", err)
	}
	return expired, nil
}

// drop ends an operation that has stamped nothing.
func (t *Target) drop(o *operation) { o.permit.Drop() }
