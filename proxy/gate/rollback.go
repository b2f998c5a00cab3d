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

// AllowRestore authorizes a new version with the attributes a and the content of an older one. A rollback sends no
// headers, so it is allowed if any upload of that version would be.
func (c *Caller) AllowRestore(b *ais.Bucket, source *ais.Object, a *ais.Attributes) error {
	on := Resource{Bucket: b, Key: source.Name, Remote: true}
	old := on
	old.Version = &source.Version
	if err := c.confirm(GetObject, old, source); err != nil {
		return err
	}
	c.arriving = a
	allow := func() error { return c.allowNew(on, a) }
	refusal := c.underCondition(&ais.Condition{}, allow)
	if !ais.IsKind(refusal, ais.Denied) {
		return refusal
	}
	// A rollback writes only over the version that it has seen, or over none.
	_, err := c.stat(on)
	if err != nil && !ais.IsKind(err, ais.NotFound) {
		return err
	}
	seen := &ais.Condition{IfMatchAny: err == nil, IfNoneMatchAny: err != nil}
	request := c.facts
	defer func() { c.facts = request }()
	for _, headers := range uploadHeaders(a, c.gate.bucketOwner(b)) {
		c.facts = withHeaders{headers, request}
		if c.underCondition(&ais.Condition{}, allow) == nil || c.underCondition(seen, allow) == nil {
			return nil
		}
	}
	return refusal
}
