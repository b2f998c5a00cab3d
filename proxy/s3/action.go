package s3

import (
	"github.com/ais/ais"
	"github.com/ais/ais/proxy/gate"
)

// Action names what policies speak of: "s3:GetObject". AWS has one or several for each operation.
type Action string

// actionOf gives the action that the gate asks for before an operation, of all that are not named as their operation is.
// "" asks for none: the operation asks for each object that it names.
var actionOf = map[Operation]Action{
	"ListBuckets":              "s3:ListAllMyBuckets",
	"ListObjects":              "s3:ListBucket",
	"ListenNotification":       "s3:ListAllMyBuckets",
	"ListenBucketNotification": "s3:ListBucket",
	"HeadBucket":               "s3:ListBucket",
	"PostObject":               "s3:PutObject",
	"DeleteObjects":            "",
	"AssumeRole":               "",
	"ListMultipartUploads":     "s3:ListBucketMultipartUploads",
	"ListObjectVersions":       "s3:ListBucketVersions",
	"DeleteBucketTagging":      "s3:PutBucketTagging",
	"GetBucketCors":            "s3:GetBucketCORS",
	"PutBucketCors":            "s3:PutBucketCORS",
	"DeleteBucketCors":         "s3:PutBucketCORS",

	"GetBucketLifecycleConfiguration": "s3:GetLifecycleConfiguration",
	"PutBucketLifecycleConfiguration": "s3:PutLifecycleConfiguration",
	"DeleteBucketLifecycle":           "s3:PutLifecycleConfiguration",
	"GetBucketEncryption":             "s3:GetEncryptionConfiguration",
	"PutBucketEncryption":             "s3:PutEncryptionConfiguration",
	"DeleteBucketEncryption":          "s3:PutEncryptionConfiguration",
	"GetObjectLockConfiguration":      "s3:GetBucketObjectLockConfiguration",
	"PutObjectLockConfiguration":      "s3:PutBucketObjectLockConfiguration",

	"GetBucketAccelerateConfiguration":   "s3:GetAccelerateConfiguration",
	"PutBucketAccelerateConfiguration":   "s3:PutAccelerateConfiguration",
	"GetBucketNotificationConfiguration": "s3:GetBucketNotification",
	"PutBucketNotificationConfiguration": "s3:PutBucketNotification",
	"GetBucketReplication":               "s3:GetReplicationConfiguration",
	"PutBucketReplication":               "s3:PutReplicationConfiguration",
	"DeleteBucketReplication":            "s3:PutReplicationConfiguration",
	"DeleteBucketOwnershipControls":      "s3:PutBucketOwnershipControls",
	"GetPublicAccessBlock":               "s3:GetBucketPublicAccessBlock",
	"PutPublicAccessBlock":               "s3:PutBucketPublicAccessBlock",
	"DeletePublicAccessBlock":            "s3:PutBucketPublicAccessBlock",

	"GetBucketAnalyticsConfiguration":             "s3:GetAnalyticsConfiguration",
	"PutBucketAnalyticsConfiguration":             "s3:PutAnalyticsConfiguration",
	"DeleteBucketAnalyticsConfiguration":          "s3:PutAnalyticsConfiguration",
	"GetBucketInventoryConfiguration":             "s3:GetInventoryConfiguration",
	"PutBucketInventoryConfiguration":             "s3:PutInventoryConfiguration",
	"DeleteBucketInventoryConfiguration":          "s3:PutInventoryConfiguration",
	"GetBucketMetricsConfiguration":               "s3:GetMetricsConfiguration",
	"PutBucketMetricsConfiguration":               "s3:PutMetricsConfiguration",
	"DeleteBucketMetricsConfiguration":            "s3:PutMetricsConfiguration",
	"GetBucketIntelligentTieringConfiguration":    "s3:GetIntelligentTieringConfiguration",
	"PutBucketIntelligentTieringConfiguration":    "s3:PutIntelligentTieringConfiguration",
	"DeleteBucketIntelligentTieringConfiguration": "s3:PutIntelligentTieringConfiguration",

	"HeadObject":              "s3:GetObject",
	"CopyObject":              "s3:PutObject",
	"CreateMultipartUpload":   "s3:PutObject",
	"UploadPart":              "s3:PutObject",
	"UploadPartCopy":          "s3:PutObject",
	"CompleteMultipartUpload": "s3:PutObject",
	"ListParts":               "s3:ListMultipartUploadParts",
	"SelectObjectContent":     "s3:GetObject",
	"RenameObject":            "s3:PutObject",
}

// on is the object of the request, or one version of it.
func (r *request) on(v *ais.VersionID) gate.Resource {
	return gate.Resource{Bucket: r.bucket, Key: r.address.key, Version: v, Latest: r.args.GetBool("latest")}
}

// maySee reports whether the reply to a read of o may include what an action would return.
func (r *request) maySee(action string, o *ais.Object) bool {
	on := gate.Resource{Bucket: r.bucket, Key: o.Name}
	if r.args.Has("versionId") {
		on.Version = &o.Version
	}
	return r.caller.AllowDetail(action, on, o) == nil
}

// onUpload is an upload to the request's key.
func (r *request) onUpload(id ais.WriteID) gate.Resource {
	return gate.Resource{Bucket: r.bucket, Key: r.address.key, Upload: id}
}

// subject is what the request's operation acts on. A malformed id is left for the operation to refuse.
func (r *request) subject() gate.Resource {
	if r.op.sub == "uploadId" {
		id, _ := r.readUpload()
		return r.onUpload(id)
	}
	if !r.op.versioned() {
		return r.on(nil)
	}
	v, err := r.readVersion()
	if err != nil {
		v = new(ais.VersionID)
	}
	return r.on(v)
}

// versioned reports whether the operation takes a versionId.
func (op *operation) versioned() bool {
	return op.on == onObject && op.sub != "uploadId" && op.sub != "uploads" && (op.sub != "" || op.method != methodPut)
}
