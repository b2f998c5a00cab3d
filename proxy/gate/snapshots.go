package gate

import "github.com/ais/ais"

// A request names a snapshot as a bucket. It gets the source bucket with At set, so the source's rules decide.

// snapshotActions are all that a snapshot allows.
var snapshotActions = map[string]bool{
	GetObject: true, GetTagging: true, GetRetention: true, GetLegalHold: true, getAttributes: true, "s3:GetObjectAcl": true,
	ListBucket: true, "s3:ListBucketVersions": true,
	"s3:GetBucketLocation": true, "s3:GetBucketVersioning": true, "s3:GetBucketAcl": true, "s3:GetBucketPolicy": true,
	"s3:GetBucketTagging": true, "s3:GetBucketCORS": true, "s3:GetEncryptionConfiguration": true,
	"s3:GetBucketObjectLockConfiguration": true, "s3:GetBucketRequestPayment": true, "s3:GetLifecycleConfiguration": true,
}

// checkSnapshot refuses an action on a snapshot that does not read it, and a cut in place of a version id.
func checkSnapshot(action string, on Resource) error {
	if !ais.CutOf(on.Version).IsZero() {
		return ais.NounErrorf(ais.NotFound, ais.NounVersion, "no object has a version %s", on.Version)
	}
	b := on.Bucket
	if b == nil || b.At == nil || snapshotActions[action] {
		return nil
	}
	return readOnly(b)
}

func readOnly(snapshot *ais.Bucket) error {
	return ais.NounErrorf(ais.Denied, ais.NounSnapshot, "%s is a read-only snapshot, which allows only listing and reading its objects", snapshot.RequestName())
}

// stored returns the version to ask the store for.
func (r Resource) stored() *ais.VersionID {
	if r.Bucket.At != nil {
		return r.Bucket.At.Cut.Version()
	}
	return r.Version
}

// checkFound refuses a request for another version than the one in a snapshot.
func (r Resource) checkFound(o *ais.Object) error {
	if r.Bucket.At != nil && r.Version != nil && *r.Version != o.Version {
		return ais.NounErrorf(ais.NotFound, ais.NounVersion, "the snapshot has no version %s of object %q", r.Version, o.Name)
	}
	return nil
}

// listSnapshot lists the one version that a snapshot has of each key.
func (c *Caller) listSnapshot(r ais.ListRequest) (*ais.ListPage, error) {
	if r.Tags != nil {
		return nil, ais.NounErrorf(ais.Invalid, ais.NounSnapshot, "a snapshot cannot be searched by tags or archive state")
	}
	r.At = r.Bucket.At.Cut
	r.Versions = false
	r.AfterVersion = nil
	return c.listPage(&r)
}

// allowHiding authorizes giving a bucket the S3 name of a snapshot, whose readers then get that bucket's objects. To them
// it is a removal of the snapshot. The control state then refuses it to everybody.
func (c *Caller) allowHiding(name string) error {
	if _, _, ok := ais.SplitSnapshotName(name); !ok {
		return nil
	}
	b, err := c.gate.Readable(name)
	if err != nil || b.At == nil {
		return nil //nolint:nilerr // nothing is hidden
	}
	source := *b
	source.At = nil
	if c.allowRemoveSnapshot(&source) != nil {
		return ais.NounErrorf(ais.Exists, ais.NounBucket, "the name %q belongs to snapshot %s", name, b.RequestName())
	}
	return nil
}
