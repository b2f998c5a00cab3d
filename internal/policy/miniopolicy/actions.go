package miniopolicy

import (
	"regexp"
	"slices"
	"strings"
)

// common are the actions that mean the same in MinIO and ais. s3:CreateBucket is not among them: in ais the creator of a
// bucket may do everything in it.
var (
	commonOnObjects = strings.Fields(`GetObject PutObject DeleteObject GetObjectTagging PutObjectTagging DeleteObjectTagging
		GetObjectRetention PutObjectRetention GetObjectLegalHold PutObjectLegalHold BypassGovernanceRetention
		GetObjectAttributes AbortMultipartUpload ListMultipartUploadParts RestoreObject`)
	commonOnBuckets = strings.Fields(`ListAllMyBuckets DeleteBucket ListBucket ListBucketVersions ListBucketMultipartUploads GetBucketLocation
		GetBucketVersioning PutBucketVersioning GetBucketPolicy PutBucketPolicy DeleteBucketPolicy GetBucketPolicyStatus
		GetBucketTagging PutBucketTagging GetLifecycleConfiguration PutLifecycleConfiguration
		GetEncryptionConfiguration PutEncryptionConfiguration GetBucketObjectLockConfiguration PutBucketObjectLockConfiguration
		GetBucketNotification PutBucketNotification ListenBucketNotification GetBucketCors GetReplicationConfiguration`)
)

// derived are the actions of ais for requests that MinIO decides by another action, the base.
var derived = [...]struct {
	base    string
	actions string
	allowed granting
}{
	{"GetObject", "GetObjectVersion", withBase},
	{"GetObjectTagging", "GetObjectVersionTagging", withBase},
	{"ListBucket", "ListBucketVersions", withBase},
	{"DeleteObject", "DeleteObjectVersion", withBoth},
	{"PutObjectTagging", "PutObjectVersionTagging", withBase},
	{"DeleteObjectTagging", "DeleteObjectVersionTagging", withBase},
	{"GetObjectAttributes", "GetObjectVersionAttributes", withBoth},
	{"GetObject", "GetObjectAttributes GetObjectVersionAttributes GetObjectTorrent GetObjectVersionTorrent", never},
	{"GetObjectVersion", "GetObject GetObjectTorrent GetObjectVersionTorrent", never},
	{"GetBucketPolicy", "GetBucketAcl", withBase},
	{"GetBucketPolicy", "GetObjectAcl GetObjectVersionAcl GetBucketWebsite GetBucketCORS", never},
	{"PutBucketPolicy", "PutBucketAcl PutObjectAcl PutObjectVersionAcl PutBucketOwnershipControls PutBucketPublicAccessBlock PutBucketWebsite PutBucketCORS", never},
	{"PutBucketTagging", "TagResource UntagResource", never},
	{"GetBucketTagging", "ListTagsForResource", never},
}

// granting says when an Allow covers a derived action. A Deny of the base always does.
type granting uint8

const (
	never    granting = iota
	withBase          // if it allows the base
	withBoth          // if it allows the base and names the action too
)

// names reports whether a statement applies to an action of S3.
func (s *statement) names(action string) bool { return s.namesQualified("s3:" + action) }

// matcher returns a test for the actions that a pattern matches.
func matcher(pattern string, ignoreCase bool) func(action string) bool {
	pattern = strings.NewReplacer(`\*`, ".*", `\?`, ".").Replace(regexp.QuoteMeta(pattern))
	if ignoreCase {
		pattern = "(?i)" + pattern
	}
	return func(action string) bool {
		matched, _ := regexp.MatchString("^"+pattern+"$", action) // an error is no match
		return matched
	}
}

func (s *statement) namesQualified(action string) bool {
	restricts := s.denies() != (len(s.NotAction) > 0) // ignoring case is safe only there
	matches := func(pattern string) bool { return matcher(pattern, restricts)(action) }
	if len(s.NotAction) > 0 {
		return !slices.ContainsFunc(s.NotAction, matches)
	}
	return slices.ContainsFunc(s.Action, matches)
}

// allowedActions lists what an Allow grants. Wildcards are expanded, because in ais they also match actions that MinIO lacks.
func (s *statement) allowedActions() (actions []string, onBuckets bool) {
	for _, action := range slices.Concat(commonOnObjects, commonOnBuckets) {
		if s.names(action) {
			actions, onBuckets = append(actions, "s3:"+action), onBuckets || slices.Contains(commonOnBuckets, action)
		}
	}
	for _, d := range derived {
		if d.allowed != never && s.names(d.base) && (d.allowed == withBase || s.names(d.actions)) {
			actions = append(actions, "s3:"+d.actions)
		}
	}
	return sorted(actions), onBuckets
}

// alsoDenied lists what a Deny must cover beyond the actions that it names.
func (s *statement) alsoDenied() (actions []string) {
	for _, d := range derived {
		for action := range strings.FieldsSeq(d.actions) {
			if s.names(d.base) && !s.names(action) {
				actions = append(actions, "s3:"+action)
			}
		}
	}
	return sorted(actions)
}

// sorted sorts a list and drops repetitions. MinIO writes its sets in a random order.
func sorted(list []string) []string { return slices.Compact(slices.Sorted(slices.Values(list))) }
