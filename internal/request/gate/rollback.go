package gate

import "github.com/ais/ais"

const rollbackBucket = "ais:RollbackBucket"

// AllowRollback authorizes starting or previewing a rollback. The job authorizes each key.
func (c *Caller) AllowRollback(b *ais.Bucket) error {
	return c.allowAll(b, []string{rollbackBucket, "s3:ListBucketVersions"})
}

// FollowsRollback reports whether the caller could have started a rollback of a prefix, and so may wait for it.
func (c *Caller) FollowsRollback(b *ais.Bucket, prefix string) bool {
	c.impliedPrefix = prefix
	err := c.AllowRollback(b)
	c.impliedPrefix = ""
	return err == nil
}

// AllowRestore authorizes a new version with the attributes a and the content of an older one.
func (c *Caller) AllowRestore(b *ais.Bucket, source *ais.Object, a *ais.Attributes) error {
	on := Resource{Bucket: b, Key: source.Name, Remote: true}
	old := on
	old.Version = &source.Version
	if err := c.confirm(GetObject, old, source); err != nil {
		return err
	}
	c.arriving = a
	return c.allowNew(on, a)
}
