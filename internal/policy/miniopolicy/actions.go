package miniopolicy

import (
	"fmt"
	"path"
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
	{"GetBucketPolicy", "GetBucketAcl", withBase},
	{"GetBucketPolicy", "GetBucketWebsite GetBucketCORS", never},
	{"PutBucketPolicy", "PutBucketAcl PutBucketOwnershipControls PutBucketPublicAccessBlock PutBucketWebsite PutBucketCORS", never},
	{"PutBucketTagging", "TagResource UntagResource", never},
	{"GetBucketTagging", "ListTagsForResource", never},
	{"ListenNotification", "ListenBucketNotification", never},
	{"DeleteBucketCors", "PutBucketCORS", never},
}

// byBucket are the actions on objects that MinIO decides by an action on their bucket.
var byBucket = [...]struct{ base, actions string }{
	{"GetBucketPolicy", "s3:GetObjectAcl s3:GetObjectVersionAcl"},
	{"PutBucketPolicy", "s3:PutObjectAcl s3:PutObjectVersionAcl"},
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

// matchesAction takes '*' and '?' as wildcards.
func matchesAction(pattern, action string, ignoreCase bool) bool {
	if ignoreCase {
		pattern = strings.ToLower(pattern)
		action = strings.ToLower(action)
	}
	matched, _ := path.Match(pattern, action) // an error is no match
	return matched && !strings.ContainsAny(pattern, `[\`)
}

func (s *statement) namesQualified(action string) bool {
	restricts := s.denies() != (len(s.NotAction) > 0) // ignoring case is safe only there
	matches := func(pattern string) bool { return matchesAction(pattern, action, restricts) }
	if len(s.NotAction) > 0 {
		return !slices.ContainsFunc(s.NotAction, matches)
	}
	return slices.ContainsFunc(s.Action, matches)
}

func serviceOf(action string) string {
	service, _, _ := strings.Cut(strings.ToLower(action), ":")
	return service
}

// otherServices have actions in MinIO, and no requests in ais.
var otherServices = []string{"kms", "sts", "s3tables"}

// actions leaves a statement only patterns for actions of S3, and reports whether it has any.
func (t *translation) actions(s *statement) bool {
	for _, list := range []*texts{&s.Action, &s.NotAction} {
		if slices.Contains(*list, "s3:GetObjectVersion") { // MinIO takes it for both
			*list = sorted(append(*list, "s3:GetObject"))
		}
	}
	foreign := func(action string) bool { return action != "*" && serviceOf(action) != "s3" }
	if len(s.NotAction) > 0 {
		if s.denies() && slices.ContainsFunc(s.NotAction, foreign) {
			t.lose("it denies without its exceptions outside s3:")
			s.NotAction = slices.DeleteFunc(s.NotAction, foreign)
		}
		if len(s.NotAction) == 0 {
			s.Action = texts{"*"}
		}
		return true
	}
	for i, action := range s.Action {
		switch service := serviceOf(action); {
		case !foreign(action), service == "kms" && t.administers:
		case s.denies() && !slices.Contains(otherServices, service):
			t.lose("it denies without its list of actions, because ais cannot evaluate %s", action)
			s.Action[i] = "*"
		default:
			t.lose("%s is dropped, because ais has no equivalent", action)
		}
	}
	s.Action = sorted(slices.DeleteFunc(s.Action, foreign))
	return len(s.Action) > 0
}

// allowedActions lists what an Allow grants. Wildcards are expanded, because in ais they also match actions that MinIO lacks.
func (s *statement) allowedActions() (actions []string) {
	for _, action := range slices.Concat(commonOnObjects, commonOnBuckets) {
		if s.names(action) {
			actions = append(actions, "s3:"+action)
		}
	}
	for _, d := range derived {
		if d.allowed != never && s.names(d.base) && (d.allowed == withBase || s.names(d.actions)) {
			actions = append(actions, "s3:"+d.actions)
		}
	}
	return sorted(actions)
}

// isOnBuckets takes an action that a translation can grant.
func isOnBuckets(action string) bool {
	name := strings.TrimPrefix(action, "s3:")
	return slices.Contains(commonOnBuckets, name) || name == "GetBucketAcl"
}

func changesBucket(action string) bool {
	return isOnBuckets(action) && (strings.HasPrefix(action, "s3:Put") || strings.HasPrefix(action, "s3:Delete"))
}

// objectActions lists the actions of ais on objects that MinIO decides by the object.
func objectActions() (actions []string) {
	for _, action := range commonOnObjects {
		actions = append(actions, "s3:"+action)
	}
	for _, d := range derived {
		if d.allowed != never && slices.Contains(commonOnObjects, d.base) {
			actions = append(actions, "s3:"+d.actions)
		}
	}
	return sorted(actions)
}

// deniedOnObjects lists what a Deny on a bucket must cover for the objects in it.
func (s *statement) deniedOnObjects() (actions []string) {
	for _, d := range byBucket {
		if s.names(d.base) {
			actions = append(actions, strings.Fields(d.actions)...)
		}
	}
	return actions
}

// abridged names the first actions of a list.
func abridged(actions []string) string {
	const shown = 4
	if len(actions) <= shown {
		return strings.Join(actions, ", ")
	}
	return fmt.Sprintf("%s and %d more", strings.Join(actions[:shown], ", "), len(actions)-shown)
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
