package gate

import (
	"cmp"
	"strings"

	"github.com/ais/ais"
)

// TrimSlashesProperty is set on a bucket in which S3 requests for /a mean the key a, as in MinIO.
const TrimSlashesProperty = "trim-slashes"

// TrimsSlashes reports whether a bucket has TrimSlashesProperty.
func TrimsSlashes(b *ais.Bucket) bool { return b.Properties[TrimSlashesProperty] != "" }

// StoredKey returns the key that an S3 request means. A key never becomes empty, which would name the bucket.
func StoredKey(b *ais.Bucket, key string) string {
	if !TrimsSlashes(b) {
		return key
	}
	return cmp.Or(strings.TrimLeft(key, "/"), key)
}

// checkReachable refuses a new key that S3 requests could not name. A client that listed /a and deleted it would delete a.
func checkReachable(b *ais.Bucket, key string) error {
	if strings.HasPrefix(key, "/") && TrimsSlashes(b) {
		return ais.Errorf(ais.Invalid, "bucket %q has trim_slashes, so a key cannot begin with a slash", b.Name)
	}
	return nil
}

// checkMarkerReachable is checkReachable for a delete, which may create a delete marker.
func checkMarkerReachable(on Resource) error {
	if on.Version != nil || on.Bucket.Versioning == ais.VersioningOff {
		return nil
	}
	return checkReachable(on.Bucket, on.Key)
}

// CheckTrimmable fails if a bucket has a version or an upload that TrimSlashesProperty would hide.
func (c *Caller) CheckTrimmable(b *ais.Bucket) error {
	if err := c.Allow(ChangeBucket, Resource{Bucket: b}); err != nil {
		return err
	}
	objects, err := c.gate.config.Objects.List(c.ctx, &ais.ListRequest{Bucket: b, Prefix: "/", Versions: true, Limit: 1})
	if err != nil {
		return err
	}
	uploads, err := c.gate.config.Uploads.ListUploads(c.ctx, &ais.UploadListRequest{Bucket: b, Prefix: "/", Limit: 1})
	if err != nil {
		return err
	}
	if len(objects.Entries)+len(uploads.Uploads) > 0 {
		return ais.Errorf(ais.Invalid, "bucket %q has versions or uploads whose keys begin with a slash, which trim_slashes would hide: move or delete them first", b.Name)
	}
	return nil
}
