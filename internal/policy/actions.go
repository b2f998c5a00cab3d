package policy

import (
	"slices"
	"strings"
)

// bucketActions and objectActions are the actions that policies of buckets may name, in lower case without "s3:", by
// what they apply to.
var (
	bucketActions = func() []string { return strings.Fields(lower(bucketActionNames)) }()
	objectActions = func() []string { return strings.Fields(lower(objectActionNames)) }()
)

const (
	bucketActionNames = `
		CreateBucket DeleteBucket ListBucket ListBucketVersions ListBucketMultipartUploads
		ListenBucketNotification ForceDeleteBucket GetBucketLocation GetBucketVersioning PutBucketVersioning
		GetBucketAcl PutBucketAcl GetBucketCORS PutBucketCORS
		GetBucketPolicy PutBucketPolicy DeleteBucketPolicy GetBucketPolicyStatus
		GetBucketOwnershipControls PutBucketOwnershipControls
		GetBucketPublicAccessBlock PutBucketPublicAccessBlock
		GetBucketTagging PutBucketTagging ListTagsForResource TagResource UntagResource
		GetLifecycleConfiguration PutLifecycleConfiguration
		GetEncryptionConfiguration PutEncryptionConfiguration
		GetBucketObjectLockConfiguration PutBucketObjectLockConfiguration
		GetAccelerateConfiguration PutAccelerateConfiguration
		GetBucketRequestPayment PutBucketRequestPayment
		GetBucketLogging PutBucketLogging GetBucketNotification PutBucketNotification
		GetReplicationConfiguration PutReplicationConfiguration
		GetBucketWebsite PutBucketWebsite DeleteBucketWebsite
		GetAnalyticsConfiguration PutAnalyticsConfiguration
		GetInventoryConfiguration PutInventoryConfiguration
		GetMetricsConfiguration PutMetricsConfiguration
		GetIntelligentTieringConfiguration PutIntelligentTieringConfiguration`
	objectActionNames = `
		GetObject GetObjectVersion PutObject DeleteObject DeleteObjectVersion
		GetObjectAcl GetObjectVersionAcl PutObjectAcl PutObjectVersionAcl
		GetObjectTagging GetObjectVersionTagging PutObjectTagging PutObjectVersionTagging
		DeleteObjectTagging DeleteObjectVersionTagging
		GetObjectAttributes GetObjectVersionAttributes
		GetObjectRetention PutObjectRetention GetObjectLegalHold PutObjectLegalHold BypassGovernanceRetention
		AbortMultipartUpload ListMultipartUploadParts
		GetObjectTorrent GetObjectVersionTorrent RestoreObject InitiateReplication
		GetObjectVersionForReplication ReplicateObject ReplicateDelete ReplicateTags`
)

// overrideOwner is an action on objects that patterns for actions on buckets must not find.
const overrideOwner = "s3:objectowneroverridetobucketowner"

// actionKnown reports whether there is an action that a pattern in lower case matches.
func actionKnown(pattern string) bool {
	return amongActions(pattern, bucketActions) || amongActions(pattern, objectActions) || pattern == overrideOwner
}

func amongActions(pattern string, actions []string) bool {
	if pattern == "*" {
		return true
	}
	name, ok := strings.CutPrefix(pattern, "s3:")
	if !ok || name == "" {
		return false
	}
	if !strings.ContainsAny(name, "*?") {
		return slices.Contains(actions, name)
	}
	g := compile(name, false).text
	return slices.ContainsFunc(actions, func(a string) bool { return matchGlob(g, a) })
}

// apply reports whether each action applies to one of the resources, which are without their prefix: those of
// buckets to a bucket, those of objects to what has a '/', or a wildcard that can stand for one.
func apply(actions, resources []string) bool {
	buckets := slices.ContainsFunc(resources, func(r string) bool { return !strings.Contains(r, "/") })
	objects := slices.ContainsFunc(resources, func(r string) bool { return strings.ContainsAny(r, "/*") })
	for _, a := range actions {
		all := a == "*" || a == "s3:*"
		if !all && !(buckets && amongActions(a, bucketActions)) && !(objects && (amongActions(a, objectActions) || a == overrideOwner)) {
			return false
		}
	}
	return true
}
