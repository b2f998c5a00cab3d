package gate

import (
	"crypto/sha256"
	"errors"
	"io"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/lifecycle/archivestate"
)

// The actions of archiving. S3 has none for an agent, so its steps need the one for writing a replica.
const (
	restoreObject = "s3:RestoreObject"
	archiveObject = "s3:ReplicateObject"
)

// Restore queues a stub for staging, or extends a restore. It also returns the state before the request.
func (c *Caller) Restore(on Resource, days uint32) (o *ais.Object, before ais.ArchiveState, err error) {
	o, err = c.step(restoreObject, on, nil, func(o *ais.Object, a ais.Archive) (*ais.Archive, error) {
		before = a.State
		return archivestate.Restore(days, c.now)(o, a)
	})
	return o, before, err
}

// CancelRestore withdraws a restore that has not finished.
func (c *Caller) CancelRestore(on Resource) (*ais.Object, error) {
	return c.step(restoreObject, on, nil, archivestate.Cancel(on.Bucket))
}

// RequestArchive queues a version for the archive.
func (c *Caller) RequestArchive(on Resource, class string) (*ais.Object, error) {
	return c.step(archiveObject, on, nil, archivestate.Request(on.Bucket, class))
}

// ConfirmCopy records an agent's copy, if the hash of what the agent read back equals that of the stored bytes.
func (c *Caller) ConfirmCopy(on Resource, locator string, sum [sha256.Size]byte) (*ais.Object, error) {
	if err := c.allowVouching(on); err != nil {
		return nil, err
	}
	r, err := c.Open(GetObject, on)
	if err != nil {
		return nil, err
	}
	stored, err := archivestate.Hash(c.ctx, r)
	if err := errors.Join(err, r.Close()); err != nil {
		return nil, err
	}
	if stored != sum {
		return nil, ais.NounErrorf(ais.Invalid, ais.NounPayload, "the SHA-256 of the copy differs from that of the stored bytes of %q: copy it again", on.Key)
	}
	return c.step(archiveObject, on, nil, archivestate.Copied(on.Bucket, locator, sum).Of(r.Object()))
}

// ReleaseContent drops the content of a version that an agent has copied. The cluster cannot check that copy itself, so
// this needs the permission to delete the version, and root if the version is locked.
func (c *Caller) ReleaseContent(on Resource, locator string) (*ais.Object, error) {
	if err := c.allowVouching(on); err != nil {
		return nil, err
	}
	return c.step(archiveObject, on, nil, func(o *ais.Object, a ais.Archive) (*ais.Archive, error) {
		action := DeleteObject
		if on.Bucket.Versioning != ais.VersioningOff {
			action = versionActions[DeleteObject]
		}
		if err := c.confirm(action, on, o); err != nil {
			return nil, err
		}
		if o.Attributes.CheckDelete(c.now.Unix(), false) != nil && c.Root() != nil {
			return nil, ais.NounErrorf(ais.Denied, ais.NounLock, "only a root key may release a version that is under an object lock")
		}
		return archivestate.Release(on.Bucket, locator)(o, a)
	})
}

// Stage gives a stub its content back. The store verifies it.
func (c *Caller) Stage(on Resource, content io.Reader) (*ais.Object, error) {
	if err := c.allowAgent(on); err != nil {
		return nil, err
	}
	return c.step(archiveObject, on, content, archivestate.Staged(func() time.Time { return c.now }))
}

// FailRestore records that an agent cannot read its copy.
func (c *Caller) FailRestore(on Resource, locator, reason string) (*ais.Object, error) {
	if err := c.allowAgent(on); err != nil {
		return nil, err
	}
	return c.step(archiveObject, on, nil, archivestate.Fail(locator, reason))
}

func (c *Caller) allowAgent(on Resource) error {
	if err := c.Allow(archiveObject, on); err != nil {
		return err
	}
	if on.Bucket.Archive() != ais.ArchiveExternal {
		return ais.NounErrorf(ais.Precondition, ais.NounArchived, "this step is for buckets with archive=external, and bucket %q is not one", on.Bucket.Name)
	}
	return nil
}

// step authorizes and runs an archive step. One that changes nothing succeeds without a write.
func (c *Caller) step(action string, on Resource, content io.Reader, step archivestate.Step) (*ais.Object, error) {
	if err := c.Allow(action, on); err != nil {
		return nil, err
	}
	var seen *ais.Object
	o, err := c.gate.config.Amend(c.ctx, &ais.AmendRequest{Bucket: on.Bucket, Name: on.Key, Version: on.Version, Content: content,
		Change: func(o *ais.Object) (ais.Attributes, error) {
			if err := c.confirm(action, on, o); err != nil {
				return o.Attributes, err
			}
			seen = o
			return step.Change(o)
		}})
	if errors.Is(err, archivestate.ErrUnchanged) {
		return seen, nil
	}
	return o, c.missing(on.Bucket, on.Key, err)
}
