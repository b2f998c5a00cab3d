package miniopolicy

import (
	"slices"
	"strings"
)

// stricter are the requests that MinIO allows by one action, and for which ais needs another. Granting that one would allow more
// than MinIO did.
var stricter = [...]struct{ base, request, needs string }{
	{"PutObject", "PutObject with tags", "PutObjectTagging"},
	{"PutObject", "PutObject with a legal hold", "PutObjectLegalHold"},
	{"PutObject", "PutObject with If-Match", "GetObject"},
	{"DeleteObject", "DeleteObject of a version", "DeleteObjectVersion"},
	{"GetBucketPolicy", "GetObjectAcl", "GetObjectAcl"},
	{"PutBucketPolicy", "PutObjectAcl", "PutObjectAcl"},
	{"PutBucketPolicy", "PutBucketAcl", "PutBucketAcl"},
}

// wider are the requests that a Deny of one of some actions refuses only in ais, unless it also names another.
var wider = [...]struct{ actions, request, unless string }{
	{"PutObjectTagging", "PutObject with tags", "PutObject"},
	{"PutObjectLegalHold", "PutObject with a legal hold", "PutObject"},
	{"GetObject GetObjectVersion", "PutObject with If-Match", "PutObject"},
	{"GetObjectVersion", "GetObject of a version", "GetObject"},
	{"GetObject GetObjectAttributes", "GetObjectAttributes of a version", "GetObjectVersionAttributes"},
	{"GetObjectVersionTagging", "GetObjectTagging of a version", "GetObjectTagging"},
	{"PutObjectVersionTagging", "PutObjectTagging of a version", "PutObjectTagging"},
	{"DeleteObjectVersionTagging", "DeleteObjectTagging of a version", "DeleteObjectTagging"},
	{"ListBucket", "ListObjectVersions", "ListBucketVersions"},
	{"ListBucketVersions", "ListObjectVersions", "ListBucket"},
	{"ListBucket ListAllMyBuckets", "ListBuckets (for these buckets or all)", ""},
	{"GetBucketPolicy", "GetBucketCors", "GetBucketCors"},
	{"GetObjectAcl PutObjectAcl", "GetObjectAcl, PutObjectAcl", ""},
	{"ListenNotification", "ListenBucketNotification", "ListenBucketNotification"},
}

// noteWithheld reports what an Allow covers in MinIO, and the granted actions do not cover in ais.
func (t *translation) noteWithheld(s *statement, granted []string) {
	if s.names("CreateBucket") && s.matchesBuckets() {
		t.lose("s3:CreateBucket is not granted, because the creator of a bucket has full access to it in ais")
	}
	for _, action := range s.Action {
		if !strings.ContainsAny(action, "*?") && action != "s3:CreateBucket" && !slices.Contains(granted, action) {
			t.lose("%s is not granted: it has no equivalent, or no effect by itself", action)
		}
	}
	requests := s.notAllowed(granted)
	switch {
	case t.anonymous:
		requests = append(requests, s.needSignatures()...)
	case s.matchesBuckets() && !s.listsBuckets() && slices.ContainsFunc([]string{"ListAllMyBuckets", "GetBucketLocation", "ListBucket"}, s.names):
		requests = append(requests, "ListBuckets (shows a bucket only with an unconditional s3:ListBucket)")
	}
	if len(requests) > 0 {
		t.lose("in ais it does not allow %s", strings.Join(requests, ", "))
	}
}

// noteUnchangeable reports what an Allow for BUCKET/* covers in MinIO on the bucket itself.
func (t *translation) noteUnchangeable(s *statement, actions []string) {
	withheld := slices.DeleteFunc(slices.Clone(actions), func(action string) bool { return !changesBucket(action) })
	if len(withheld) > 0 && s.matchesBuckets() {
		t.lose("BUCKET/* gives no action that creates or changes the bucket, so it does not allow %s (name BUCKET too)", strings.Join(withheld, ", "))
	}
}

func (s *statement) notAllowed(granted []string) (requests []string) {
	for _, r := range stricter {
		applies := s.names(r.base) && (s.matchesBuckets() || !isOnBuckets(r.base))
		if applies && !slices.Contains(granted, "s3:"+r.needs) {
			requests = append(requests, r.request+" (needs s3:"+r.needs+")")
		}
	}
	return requests
}

// needSignatures lists the requests that an Allow covers, and that ais refuses to every anonymous caller.
func (s *statement) needSignatures() (requests []string) {
	if s.names("PutObject") {
		requests = append(requests, "CopyObject (needs a signature)")
	}
	for _, action := range []string{"GetBucketPolicy", "PutBucketPolicy", "DeleteBucketPolicy"} {
		if s.names(action) && s.matchesBuckets() {
			requests = append(requests, action+" (needs a signature)")
		}
	}
	return requests
}

// listsBuckets reports whether an Allow makes its buckets appear in ListBuckets.
func (s *statement) listsBuckets() bool { return s.names("ListBucket") && len(s.Condition) == 0 }

// alsoRefused lists the requests that a Deny refuses in ais and not in MinIO.
func (s *statement) alsoRefused() (requests []string) {
	for _, r := range wider {
		if slices.ContainsFunc(strings.Fields(r.actions), s.names) && (r.unless == "" || !s.names(r.unless)) {
			requests = append(requests, r.request)
		}
	}
	return requests
}
