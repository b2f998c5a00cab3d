package gate

import (
	"time"

	"github.com/ais/ais"
)

// WithUndo returns a copy of b with a period of undo from now on, for CreateBucket or UpdateBucket.
func (c *Caller) WithUndo(b *ais.Bucket, period time.Duration) ais.Bucket {
	return b.WithUndo(period, c.now)
}

// allowUndo authorizes what b, the new state of old, says about undo.
func (c *Caller) allowUndo(old, b *ais.Bucket) error {
	if b.Undo() < old.Undo() && c.Admin() != nil {
		return ais.NounErrorf(ais.Denied, ais.NounRetained, "only a root key or the policy admin may shorten or end the undo of a bucket")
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
