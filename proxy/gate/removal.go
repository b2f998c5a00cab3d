package gate

import (
	"cmp"
	"context"
	"slices"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/flow"
	"github.com/ais/ais/internal/policy"
)

// Removal says what is deleted together with a bucket.
type Removal uint8

// The kinds of removal.
const (
	IfEmpty        Removal = iota
	WithUploads            // open uploads, if there is no object
	WithEverything         // all versions and uploads
)

// removalTries is how often a bucket is emptied before its removal gives up against writers.
const removalTries = 4

// abortWorkers is how many uploads are aborted at once, so that they share disk syncs.
const abortWorkers = 16

const emptyBucket = "ais:EmptyBucket"

// AllowRemoval authorizes deleting a bucket with everything in it, and these versions and uploads in particular.
func (c *Caller) AllowRemoval(b *ais.Bucket, versions []ais.ListEntry, uploads []ais.Upload) error {
	if err := cmp.Or(c.allowBucketDelete(b, WithEverything), checkEmptiable(b)); err != nil {
		return err
	}
	if err := c.allowPurge(b, versions); err != nil {
		return err
	}
	return c.allowAborts(b, uploads)
}

// MayDeleteAll reports whether the caller owns a bucket or is an administrator, and no policy could deny it a key.
// It only spares a search for such a key: it authorizes nothing.
func (c *Caller) MayDeleteAll(b *ais.Bucket) bool {
	rules, err := c.gate.config.Judge.Rules(b)
	if err != nil || rules.Policy != nil && rules.Policy.HasDeny() {
		return false
	}
	u := c.identity.User
	owns := c.owns(b) && len(c.narrowing()) == 0 && !slices.ContainsFunc(u.Policies, (*policy.Policy).HasDeny)
	return owns || c.unrestricted()
}

// DeleteBucket deletes a bucket within the request. The error is of kind Exists if it is not empty.
func (c *Caller) DeleteBucket(b *ais.Bucket, with Removal) error {
	if err := c.allowBucketDelete(b, with); err != nil {
		return err
	}
	if err := c.vacate(b); err != nil {
		return err
	}
	for try := 1; ; try++ {
		notEmpty := c.gate.config.Buckets.DeleteBucket(c.ctx, b.Name)
		if with == IfEmpty || !ais.IsKind(notEmpty, ais.Exists) || b.Retains() || try == removalTries {
			return notEmpty
		}
		var err error
		if with == WithEverything {
			err = c.deleteVersions(b)
		} else {
			err = c.eachVersionPage(b, 1, func([]ais.ListEntry) error { return notEmpty })
		}
		if err == nil {
			err = c.eachUploadPage(b, func(page []ais.Upload) error { return c.abortAll(b, page) })
		}
		if err != nil {
			return err
		}
		// The name may belong to another user's bucket by now.
		if now, err := c.gate.Bucket(b.Name); err != nil || now.ID != b.ID {
			return err
		}
	}
}

func (c *Caller) allowBucketDelete(b *ais.Bucket, with Removal) error {
	actions := []string{deleteBucket}
	if with == WithEverything {
		actions = append(actions, emptyBucket)
	}
	if err := c.allowAll(b, actions); err != nil {
		return err
	}
	if b.Undo() > 0 && len(b.Snapshots) > 0 && c.Admin() != nil {
		return ais.NounErrorf(ais.Denied, ais.NounRetained, "only a root key or the policy admin may remove a bucket with undo and snapshots")
	}
	return nil
}

// checkEmptiable refuses to begin deleting the versions of a bucket that keeps some.
func checkEmptiable(b *ais.Bucket) error {
	if b.Retains() {
		return ais.NounErrorf(ais.Denied, ais.NounRetained, "bucket %q has undo or snapshots, so no job can empty it: use 'ais bucket rm --force'", b.Name)
	}
	return nil
}

// deleteVersions authorizes all deletes before the first, so that a Deny leaves the bucket as it was.
func (c *Caller) deleteVersions(b *ais.Bucket) error {
	if err := c.allowEmptying(b); err != nil {
		return err
	}
	if now, err := c.gate.Bucket(b.Name); err != nil || now.ID != b.ID {
		return err
	} else if now.ReplicatesTo() != "" { // these deletes must not reach the remote copy
		if _, err := c.gate.config.Buckets.UpdateBucket(c.ctx, now.WithReplication("")); err != nil {
			return err
		}
	}
	ctx := c.changeContext(b)
	return c.eachVersionPage(b, ais.ListLimitMax, func(page []ais.ListEntry) error {
		if err := c.allowPurge(b, page); err != nil {
			return err
		}
		requests := make([]*ais.DeleteRequest, len(page))
		for i := range page {
			requests[i] = &ais.DeleteRequest{Bucket: b, Name: page[i].Name, Version: &page[i].Version, CopyOnly: true}
		}
		for _, o := range c.gate.config.DeleteAll(ctx, requests) {
			if o.Err != nil {
				return o.Err
			}
		}
		return nil
	})
}

func (c *Caller) allowEmptying(b *ais.Bucket) error {
	if c.MayDeleteAll(b) {
		return nil
	}
	if err := c.eachVersionPage(b, ais.ListLimitMax, func(page []ais.ListEntry) error { return c.allowPurge(b, page) }); err != nil {
		return err
	}
	return c.eachUploadPage(b, func(page []ais.Upload) error { return c.allowAborts(b, page) })
}

func (c *Caller) allowAborts(b *ais.Bucket, page []ais.Upload) error {
	for i := range page {
		if err := c.NotDenied(abortUpload, Resource{Bucket: b, Key: page[i].Name, Remote: true}); err != nil {
			return err
		}
	}
	return nil
}

// allowPurge authorizes deleting both the keys and their versions.
func (c *Caller) allowPurge(b *ais.Bucket, page []ais.ListEntry) error {
	for i := range page {
		on := Resource{Bucket: b, Key: page[i].Name, Remote: true}
		err := c.Allow(DeleteObject, on)
		if on.Version = &page[i].Version; err == nil && b.Versioning != ais.VersioningOff {
			err = c.Allow(DeleteObject, on)
		}
		if err != nil {
			return c.conceal(b, "", err) // it names a key that the caller has not named
		}
	}
	return nil
}

func (c *Caller) abortAll(b *ais.Bucket, page []ais.Upload) error {
	return flow.Each(c.ctx, abortWorkers, page, func(_ context.Context, u ais.Upload) error {
		if err := c.gate.config.Uploads.Abort(c.ctx, b, u.Name, u.ID); !ais.IsKind(err, ais.NotFound) {
			return err
		}
		return nil
	})
}

func (c *Caller) eachVersionPage(b *ais.Bucket, limit int, do func([]ais.ListEntry) error) error {
	next := ais.ListRequest{Bucket: b, Versions: true, CopiesOnly: true, Limit: limit}
	for {
		page, err := c.listPage(&next)
		if err == nil && len(page.Entries) > 0 {
			err = do(page.Entries)
		}
		if err != nil || !page.Truncated {
			return err
		}
		next.After, next.AfterVersion = page.Next, &page.NextVersion
	}
}

func (c *Caller) eachUploadPage(b *ais.Bucket, do func([]ais.Upload) error) error {
	next := ais.UploadListRequest{Bucket: b, Limit: ais.ListLimitMax}
	for {
		page, err := c.listUploadPage(&next)
		if err == nil {
			err = do(page.Uploads)
		}
		if err != nil || !page.Truncated {
			return err
		}
		next.AfterName, next.AfterUpload = page.NextName, page.NextUpload
	}
}
