package gate

import (
	"cmp"
	"maps"
	"slices"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/access"
	"github.com/ais/ais/internal/checksum"
	"github.com/ais/ais/internal/sse"
)

// uploadHeaders returns the sets of headers with which an upload can store the attributes a, as condition keys. There are
// several, because some headers leave no trace.
func uploadHeaders(a *ais.Attributes, bucketOwner string) []Recorded {
	stored := Recorded{"s3:x-amz-storage-class": cmp.Or(a.StorageClass, "STANDARD")}
	for _, pair := range a.User {
		stored["s3:x-amz-meta-"+pair.Name] = pair.Value
	}
	if a.WebsiteRedirect != "" {
		stored["s3:x-amz-website-redirect-location"] = a.WebsiteRedirect
	}
	if a.Checksum.Algorithm != ais.ChecksumNone {
		stored["s3:x-amz-checksum-algorithm"] = checksum.Name(a.Checksum.Algorithm)
		stored["s3:x-amz-sdk-checksum-algorithm"] = checksum.Name(a.Checksum.Algorithm)
	}
	if e, err := sse.Decode(a.Encryption); err == nil && e.Method == sse.Customer {
		stored["s3:x-amz-server-side-encryption-customer-algorithm"] = "AES256"
	}
	var all []Recorded
	for _, acl := range aclHeaders(a, bucketOwner) {
		headers := maps.Clone(stored)
		maps.Copy(headers, acl)
		all = append(all, headers)
	}
	return all
}

// aclHeaders returns no header, and those that can have given a version its ACL.
func aclHeaders(a *ais.Attributes, bucketOwner string) []Recorded {
	acl, _ := access.ParseACL(string(a.ACL)) // allowNew refuses a malformed one
	has := func(p access.Permission, to string) bool {
		return slices.Contains(acl, access.Grant{Permission: p, To: to})
	}
	canned := func(name string) Recorded { return Recorded{"s3:x-amz-acl": name} }
	switch {
	case has(access.Write, access.AllUsers):
		return []Recorded{nil, canned("public-read-write")}
	case has(access.Read, access.AllUsers):
		return []Recorded{nil, canned("public-read")}
	case has(access.Read, access.AuthenticatedUsers):
		return []Recorded{nil, canned("authenticated-read")}
	}
	all := []Recorded{nil}
	if acl == nil {
		all = append(all, canned("private"))
	}
	ofBucketOwner := a.Owner == "" || a.Owner == bucketOwner
	if ofBucketOwner || has(access.Read, bucketOwner) {
		all = append(all, canned("bucket-owner-read"))
	}
	if ofBucketOwner || has(access.FullControl, bucketOwner) || has(access.FullControl, access.BucketOwner) {
		all = append(all, canned("bucket-owner-full-control"), Recorded{"s3:x-amz-grant-full-control": "id=" + bucketOwner})
	}
	return all
}

// withHeaders is the facts of a request, and further ones.
type withHeaders struct {
	headers Recorded
	request Facts
}

// Fact implements Facts.
func (w withHeaders) Fact(key string) []string {
	if values := w.headers.Fact(key); values != nil {
		return values
	}
	return w.request.Fact(key)
}
