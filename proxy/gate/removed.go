package gate

import "github.com/ais/ais"

// PrepareHiding authorizes the removal of a bucket with contents that its undo keeps. They are deleted later without
// another decision, so a Deny for any of them refuses it.
func (c *Caller) PrepareHiding(b *ais.Bucket) error {
	if err := c.allowBucketDelete(b, WithEverything); err != nil {
		return err
	}
	if err := c.allowEmptying(b); err != nil {
		return err
	}
	return c.vacate(b)
}

// KnowsRemoved reports whether the caller may learn of a removed bucket that had the name former.
func (c *Caller) KnowsRemoved(b *ais.Bucket, former string) bool {
	named := *b
	named.Name = former
	return c.identity.Root || c.unrestricted() || c.owns(&named) && len(c.narrowing()) == 0
}

// AllowUndelete authorizes bringing back a removed bucket that the caller knows, and that had the name former.
func (c *Caller) AllowUndelete(b *ais.Bucket, former, name string) error {
	if err := c.allowName(name); err != nil || name == former {
		return err
	}
	named := *b
	named.Name = former
	err := c.allowRename(&named, name)
	if ais.IsKind(err, ais.Invalid) {
		return ais.Errorf(ais.Invalid, "the bucket's policy names %q, so it needs that name: rename the bucket that has it now", former)
	}
	return err
}
