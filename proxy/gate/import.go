package gate

import (
	"context"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/sse"
)

// Envelopes makes and opens the encryption envelopes of objects. *encryption.Service is one.
type Envelopes interface {
	NewEnvelope(ctx context.Context, b *ais.Bucket, multipart, required bool) ([]byte, error)
	OpenEnvelope(envelope []byte) (*sse.Key, error)
}

// checkImport refuses a change to the objects of a bucket that is being imported, unless the import makes it.
func (c *Caller) checkImport(action string, b *ais.Bucket) error {
	if b == nil || c.imports || b.Properties[ais.PropertyImport] == "" {
		return nil
	}
	switch action {
	case PutObject, DeleteObject, "s3:DeleteObjectVersion", PutVersioning, putRetention, putLegalHold,
		putTagging, "s3:PutObjectVersionTagging", "s3:DeleteObjectTagging", "s3:DeleteObjectVersionTagging":
		return ais.NounErrorf(ais.Denied, ais.NounPolicy, "bucket %q is read-only until its import ends ('ais import' with --final, or for one bucket 'ais start import' with --final or --release)", b.Name)
	}
	return nil
}

// AllowImport authorizes a write of an import: a new version (v is nil) or a change to version v, with the attributes a.
// Without them it is a delete.
func (c *Caller) AllowImport(b *ais.Bucket, key string, v *ais.VersionID, a *ais.Attributes) error {
	c.imports = true
	on := Resource{Bucket: b, Key: key, Version: v}
	switch {
	case a == nil:
		return c.Allow(DeleteObject, on)
	case v == nil:
		return c.AllowNew(b, key, a)
	}
	c.wanted = a
	actions := []string{putTagging}
	if _, locks := b.ObjectLock(); locks {
		actions = append(actions, putRetention, putLegalHold)
	}
	for _, action := range actions {
		if err := c.Allow(action, on); err != nil {
			return err
		}
	}
	return nil
}
