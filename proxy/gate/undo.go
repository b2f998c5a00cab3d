package gate

import (
	"time"

	"github.com/ais/ais"
)

// Now returns the cluster time at which the request began.
func (c *Caller) Now() time.Time { return c.now }

// WithUndo returns a copy of b with a period of undo from now on, for CreateBucket or UpdateBucket.
func (c *Caller) WithUndo(b *ais.Bucket, period time.Duration) ais.Bucket {
	return b.WithUndo(period, c.now)
}

// allowUndo authorizes what b, the new state of old, says about undo.
func (c *Caller) allowUndo(old, b *ais.Bucket) error {
	if b.Undo() < old.Undo() && c.Admin() != nil {
		return ais.NounErrorf(ais.Denied, ais.NounRetained, "only a root key or the policy admin may shorten or end the undo of a bucket")
	}
	if old.Undo() > 0 && failuresSurvived(b) < failuresSurvived(old) && c.Admin() != nil {
		return ais.NounErrorf(ais.Denied, ais.NounRetained, "only a root key or the policy admin may lower the redundancy of a bucket with undo")
	}
	derived := c.WithUndo(old, b.Undo())
	for _, name := range []string{ais.PropertyUndo, ais.PropertyUndoSince, ais.PropertyUndoHorizon} {
		if b.Properties[name] != derived.Properties[name] {
			return ais.NounErrorf(ais.Denied, ais.NounRetained, "the bucket property %s is set by the cluster", name)
		}
	}
	if b.Undo() <= old.Undo() {
		return nil
	}
	return c.allowAll(old, []string{PutVersioning, putLifecycle}) // undo keeps versions, and then deletes them
}

func failuresSurvived(b *ais.Bucket) int {
	p, err := ais.ParsePolicy(b.Policy)
	switch {
	case err != nil: // a bucket without a policy has two copies
		return 1
	case p.Data > 0:
		return p.Parity
	}
	return p.Copies - 1
}

// mayForce reports whether a delete may keep its Bypass, which passes both undo and a governance retention.
func (c *Caller) mayForce(on Resource) bool {
	if on.Bucket.Undo() == 0 {
		return c.mayBypass(on)
	}
	_, locks := on.Bucket.ObjectLock()
	return (c.identity.Root || c.unrestricted()) && (!locks || c.mayBypass(on))
}

// allowVouching authorizes the steps by which an agent's word replaces stored content. A false locator in ConfirmCopy is
// enough for that, because the end of a restore releases the version.
func (c *Caller) allowVouching(on Resource) error {
	if err := c.allowAgent(on); err != nil {
		return err
	}
	if on.Bucket.Retains() && c.Admin() != nil {
		return ais.NounErrorf(ais.Denied, ais.NounRetained,
			"bucket %q has undo or snapshots, so only a root key or the policy admin may move its versions to an external archive", on.Bucket.Name)
	}
	return nil
}
