package s3

import (
	"bytes"
	"cmp"
	"encoding/xml"
	"strings"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/access"
	"github.com/ais/ais/internal/httpserver"
	"github.com/ais/ais/internal/policy"
	"github.com/ais/ais/internal/syntax"
	"github.com/ais/ais/proxy/gate"
)

// smallBodyMax bounds the documents that are configuration, in bytes.
const smallBodyMax = 64 << 10

// bucketPageMax is the largest page of ListBuckets.
const bucketPageMax = 10000

// regionMax is the longest name of a region.
const regionMax = 63

func (r *request) listBuckets() error {
	limit := int64(bucketPageMax)
	paged := false
	if text := r.arg("max-buckets"); text != "" {
		n, ok := syntax.ParseDigits(text)
		if !ok || n < 1 || n > bucketPageMax {
			return failArgument("Argument max-buckets must be an integer between 1 and 10000.", "max-buckets", text)
		}
		limit, paged = n, true
	}
	after := ""
	if token := r.arg("continuation-token"); token != "" {
		var ok bool
		if after, ok = parseToken(token); !ok {
			return failArgument("The continuation token provided is incorrect", "continuation-token", token)
		}
	}
	prefix, region := r.arg("prefix"), r.arg("bucket-region")
	all, err := r.caller.Buckets()
	if err != nil {
		return err
	}
	p := r.h.newPage()
	b := appendDocument(p.b, "ListAllMyBucketsResult")
	b = r.appendOwner(b, "Owner", r.identity.User.ID)
	b = append(b, "<Buckets>"...)
	last, next := "", ""
	count := int64(0)
	for _, bucket := range all {
		if bucket.Name <= after || !strings.HasPrefix(bucket.Name, prefix) || region != "" && region != r.regionOf(bucket) {
			continue
		}
		if count == limit {
			next = last
			break
		}
		count++
		last = bucket.Name
		b = append(b, "<Bucket>"...)
		b = appendElement(b, "Name", bucket.Name)
		b = appendTimeElement(b, "CreationDate", bucket.CreatedUnix)
		if paged || prefix != "" || region != "" {
			b = appendElement(b, "BucketRegion", r.regionOf(bucket))
		}
		b = append(b, "</Bucket>"...)
	}
	b = append(b, "</Buckets>"...)
	if next != "" {
		b = appendOpen(b, "ContinuationToken")
		b = appendToken(b, next)
		b = appendClose(b, "ContinuationToken")
	}
	if prefix != "" {
		b = appendElement(b, "Prefix", prefix)
	}
	p.b = appendClose(b, "ListAllMyBucketsResult")
	p.send(r)
	return nil
}

// regionOf is the region of a bucket, which is that of the cluster once that is set.
func (r *request) regionOf(b *ais.Bucket) string {
	if b.Region != "" && r.h.config.AnyRegion {
		return b.Region
	}
	return r.h.config.Region
}

// createDocument is the body of CreateBucket.
type createDocument struct {
	XMLName            xml.Name     `xml:"CreateBucketConfiguration"`
	LocationConstraint string       `xml:"LocationConstraint"`
	Tags               []tagElement `xml:"Tags>Tag"`
}

// parseCreate reads the body of CreateBucket, which may be empty.
func parseCreate(b []byte) (createDocument, error) {
	var d createDocument
	if len(bytes.TrimSpace(b)) == 0 {
		return d, nil
	}
	err := parseXML(b, &d)
	return d, err
}

func (r *request) createBucket() error {
	name := r.address.bucket
	if err := ais.CheckBucketName(name); err != nil {
		return &failure{code: codeInvalidBucketName, err: err, detail: []ais.Pair{{Name: "BucketName", Value: name}}}
	}
	if err := r.checkBucketHeaders(); err != nil {
		return err
	}
	want, err := r.readDigests()
	if err != nil {
		return err
	}
	body, err := r.readDocument(smallBodyMax, want)
	if err != nil {
		return err
	}
	d, err := parseCreate(body)
	if err != nil {
		return err
	}
	r.constraint = d.LocationConstraint
	if c := d.LocationConstraint; c != "" && c != r.h.config.Region && !(r.h.config.AnyRegion && len(c) <= regionMax && headerName(c)) {
		return &failure{code: codeInvalidLocationConstraint,
			detail: []ais.Pair{{Name: "LocationConstraint", Value: d.LocationConstraint}}}
	}
	b := ais.Bucket{Name: name, Owner: r.identity.User.ID, Region: cmp.Or(r.constraint, r.h.config.Region)}
	if strings.EqualFold(r.header(headerBucketLock), "true") {
		b.Versioning = ais.VersioningEnabled
		setProperty(&b, ais.PropertyObjectLock, ais.ObjectLock{}.String())
	}
	if err := r.newBucketAccess(&b); err != nil {
		return err
	}
	tags, err := readTags(d.Tags, bucketTagsMax)
	if err != nil {
		return err
	}
	if len(tags) > 0 {
		setProperty(&b, bucketTagging.property, string(bucketTagging.form(&tags)))
	}
	_, err = r.caller.CreateBucket(b)
	if ais.IsKind(err, ais.Exists) {
		err = r.createdBefore(&b, err)
	}
	if err != nil {
		return err
	}
	r.set(headerLocation, "/"+name)
	r.set(headerBucketARN, policy.ResourcePrefix+name)
	return nil
}

// createdBefore answers the making of a bucket that is there: one's own again is fine in us-east-1, as
// it is with AWS, and an error elsewhere or if the bucket lacks a setting that the request asks for.
func (r *request) createdBefore(wanted *ais.Bucket, exists error) error {
	b, err := r.h.gate.Readable(r.address.bucket)
	switch {
	case err != nil:
		return exists
	case b.At != nil:
		return &failure{code: codeBucketAlreadyExists, message: exists.Error(), err: exists, detail: []ais.Pair{{Name: "BucketName", Value: wanted.Name}}}
	case r.h.ownerOf(b) != r.identity.User.ID:
		return &failure{code: codeBucketAlreadyExists, err: exists, detail: []ais.Pair{{Name: "BucketName", Value: b.Name}}}
	case wanted.Region != DefaultRegion || !r.hasSettings(b, wanted):
		return &failure{code: codeBucketAlreadyOwnedByYou, err: exists, detail: []ais.Pair{{Name: "BucketName", Value: b.Name}}}
	}
	return nil
}

// hasSettings reports whether b has all the settings that a CreateBucket request asks for.
func (r *request) hasSettings(b, wanted *ais.Bucket) bool {
	for name, value := range wanted.Properties {
		if b.Properties[name] != value {
			return false
		}
	}
	return !r.hasACL() || b.Properties[access.ACLProperty] == wanted.Properties[access.ACLProperty] // "private" is no property
}

// checkBucketHeaders refuses what a new bucket is asked to promise and cannot.
func (r *request) checkBucketHeaders() error {
	if v := r.header(headerNamespace); v != "" && v != "global" {
		return notImplemented("header", "x-amz-bucket-namespace")
	}
	if v := r.header(headerBucketLock); v != "" && !strings.EqualFold(v, "false") && !strings.EqualFold(v, "true") {
		return failArgument("Invalid Argument", "x-amz-bucket-object-lock-enabled", v)
	}
	return nil
}

func (r *request) headBucket() error {
	r.set(headerBucketRegion, r.regionOf(r.bucket))
	r.ctx.Response.Header.SetContentType(contentTypeXML)
	return nil
}

func (r *request) deleteBucket() error {
	err := r.caller.DeleteBucket(r.bucket, gate.WithUploads)
	if ais.IsKind(err, ais.Exists) {
		message := ""
		if ais.NounOf(err) == ais.NounRetained {
			message = err.Error()
		} else if r.bucket.Versioning != ais.VersioningOff && r.bucket.Undo() == 0 {
			message = answers[codeBucketNotEmpty].message + " You must delete all versions in the bucket."
		}
		return &failure{code: codeBucketNotEmpty, message: message, err: err, detail: []ais.Pair{{Name: "BucketName", Value: r.bucket.Name}}}
	}
	if err != nil {
		return err
	}
	r.noContent()
	return nil
}

func (r *request) getBucketLocation() error {
	region := r.regionOf(r.bucket)
	if region == DefaultRegion {
		region = "" // where S3 began, and where the location is still said by silence
	}
	b := appendDocument(nil, "LocationConstraint")
	b = appendText(b, region)
	r.sendXML(appendClose(b, "LocationConstraint"))
	return nil
}

// location is the URL of the object, as replies carry it.
func (r *request) location() string {
	path, _ := httpserver.Target(r.ctx)
	return r.origin() + string(path)
}

// origin is where the client reached this server: scheme and host.
func (r *request) origin() string {
	scheme := "http://"
	if httpserver.ChannelOf(r.ctx) == httpserver.ChannelEncrypted {
		scheme = "https://"
	}
	return scheme + string(r.ctx.Request.Header.Host())
}
