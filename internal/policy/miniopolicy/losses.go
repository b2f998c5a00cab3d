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
	{"GetObject GetObjectAttributes", "GetObjectAttributes of a version", "GetObjectVersionAttributes"},
	{"GetObjectVersionTagging", "GetObjectTagging of a version", "GetObjectTagging"},
	{"PutObjectVersionTagging", "PutObjectTagging of a version", "PutObjectTagging"},
	{"DeleteObjectVersionTagging", "DeleteObjectTagging of a version", "DeleteObjectTagging"},
	{"ListBucket", "ListObjectVersions", "ListBucketVersions"},
	{"ListBucketVersions", "ListObjectVersions", "ListBucket"},
	{"ListBucket ListAllMyBuckets", "ListBuckets (for these buckets or all)", ""},
	{"GetBucketPolicy", "GetBucketCors", "GetBucketCors"},
}

// notAllowed lists the requests that an Allow covers in MinIO, and the granted actions do not cover in ais.
func (s *statement) notAllowed(granted []string) (requests []string) {
	for _, r := range stricter {
		if s.names(r.base) && !slices.Contains(granted, "s3:"+r.needs) {
			requests = append(requests, r.request+" (needs s3:"+r.needs+")")
		}
	}
	if !s.listsBuckets() && slices.ContainsFunc([]string{"ListAllMyBuckets", "GetBucketLocation", "ListBucket"}, s.names) {
		requests = append(requests, "ListBuckets (shows a bucket only with an unconditional s3:ListBucket)")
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
