package s3

import (
	"fmt"
	"slices"
	"strings"

	"github.com/ais/ais"
)

// carrier is the part of a request that holds an extension.
type carrier uint8

const (
	inHeader carrier = iota // or in a field of a form
	inQuery
	inDocument
)

// extension is something that MinIO's clients send beyond the S3 API.
type extension struct {
	in   carrier
	name string // a final * matches any rest
	// served are the operations that carry it out. All others refuse it, but reads ignore it unless it changes a read.
	served      []Operation
	changesRead bool
	ignored     bool   // it only describes where a copy comes from
	advice      string // for a refusal
}

const (
	adviceBulk       = "Send the tar file in one PutObject request, signed in its header"
	adviceVersioning = "Versioning applies to the whole bucket"
	adviceLifecycle  = "Use NoncurrentVersionExpiration and ExpiredObjectDeleteMarker"
	adviceCompress   = "Compress objects before the upload"
)

// extensions has what minio-go, minio-py, minio-js and mc can send to the S3 API. The first match counts.
// docs/reference/minio.md has the same rows. MinIO's other APIs are in minio.go.
var extensions = [...]extension{
	{in: inHeader, name: headerUnpack, served: []Operation{"PutObject"}, advice: adviceBulk},
	{in: inHeader, name: headerUnpackPrefix, served: []Operation{"PutObject"}, advice: adviceBulk},
	{in: inHeader, name: headerUnpackNoFolders, served: []Operation{"PutObject"}, advice: adviceBulk},
	{in: inHeader, name: "X-Amz-Meta-Minio-Snowball-Ignore-Errors", advice: "A bulk upload succeeds only if every member is stored"},
	{in: inHeader, name: "X-Amz-Write-Offset-Bytes", advice: "Write the whole object, or use a multipart upload"},
	{in: inHeader, name: "X-Minio-Force-Create", served: []Operation{"CreateBucket"}, advice: "It applies only to a new bucket"},
	{in: inHeader, name: "X-Minio-Force-Delete", served: []Operation{"DeleteBucket"}, advice: "Use 'mc rm --recursive --versions'"},
	{in: inHeader, name: "X-Minio-Extract", changesRead: true, advice: "Read the files in a zip object through the REST API"},
	{in: inHeader, name: "X-Minio-Fanout-List", advice: "Upload the object once, and copy it"},
	{in: inHeader, name: "X-Minio-Source-Deletemarker", advice: "Use 'ais start import' to copy delete markers"},
	{in: inHeader, name: "X-Minio-Source-*", ignored: true},

	{in: inQuery, name: "metadata", served: []Operation{"ListObjects", "ListObjectVersions"}, advice: "It applies only to listings"},
	{in: inQuery, name: "unsorted", served: []Operation{"ListObjects", "ListObjectVersions"}, advice: "It applies only to listings"},
	{in: inQuery, name: "events", served: []Operation{"ListenNotification", "ListenBucketNotification"}, advice: "Listen with GET"},
	{in: inQuery, name: "withUpdatedAt", served: []Operation{"GetBucketLifecycleConfiguration"}, advice: "Leave it out"},
	{in: inQuery, name: "lambdaArn", changesRead: true, advice: "Transform the object in the application"},
	{in: inQuery, name: "replication-*", changesRead: true, advice: "Use 'ais show replication'"},
	{in: inQuery, name: "minio-inventory", changesRead: true, advice: "List the bucket"},
	{in: inQuery, name: "qos", changesRead: true, advice: "See 'ais show config cluster limits'"},
	{in: inQuery, name: "qos-metrics", changesRead: true, advice: "Use 'ais show performance'"},

	{in: inDocument, name: "ExcludedPrefixes", advice: adviceVersioning},
	{in: inDocument, name: "ExcludeFolders", advice: adviceVersioning},
	{in: inDocument, name: "PurgeOnDelete", advice: adviceLifecycle},
	{in: inDocument, name: "ExpiredObjectAllVersions", advice: adviceLifecycle},
	{in: inDocument, name: "DelMarkerExpiration", advice: adviceLifecycle},
	{in: inDocument, name: "AllVersionsExpiration", advice: adviceLifecycle},
	{in: inDocument, name: "Compression", advice: adviceCompress},
	{in: inDocument, name: "NoncurrentVersionCompression", advice: adviceCompress},
}

// findExtension returns the extension of a name, or nil. The name of a header is canonical.
func findExtension(in carrier, name []byte) *extension {
	for i := range extensions {
		e := &extensions[i]
		if e.in != in {
			continue
		}
		prefix, open := strings.CutSuffix(e.name, "*")
		if string(name) == e.name || open && len(name) >= len(prefix) && string(name[:len(prefix)]) == prefix {
			return e
		}
	}
	return nil
}

// check refuses an extension, which may be nil, if the operation would succeed without its effect.
func (e *extension) check(op *operation) error {
	if e == nil || e.ignored || slices.Contains(e.served, op.name) || !op.writes() && !e.changesRead {
		return nil
	}
	return e.refusal()
}

func (e *extension) refusal() error {
	return failWith(codeNotImplemented, fmt.Sprintf("MinIO's extension %s is not implemented for this request. Nothing was changed. %s.", e.name, e.advice))
}

// switchedOff reports whether the value of an extension asks for nothing. Some clients always send their defaults.
func switchedOff(value []byte) bool { return len(value) == 0 || equalFold(value, "false") }

// noteExtension records a header for checkUnderstood, and reports whether it asks for an extension.
func (r *request) noteExtension(name, value []byte) bool {
	if len(name) == 0 || name[0] != 'X' {
		return false
	}
	e := findExtension(inHeader, name)
	if e == nil || switchedOff(value) {
		return false
	}
	if _, user := cutPrefixFold(name, headerMetaPrefix); user && r.comesFromCluster() {
		return false // older releases copy user metadata of any name
	}
	r.extensions = append(r.extensions, e)
	return true
}

// asksFor reports whether the request has switched on the extension in a header.
func (r *request) asksFor(header string) bool {
	return slices.ContainsFunc(r.extensions, func(e *extension) bool { return e.name == header })
}

func (r *request) comesFromCluster() bool {
	agent := r.ctx.UserAgent()
	return string(agent) == importAgent || string(agent) == ais.CacheAgent
}

// namesExtension reports whether stored user metadata would ask for an extension if a client sent it back. Replies omit
// it: a tool that copies a tar file would otherwise unpack it, with its own rights.
func namesExtension(p *ais.Pair) bool {
	return strings.Contains(p.Name, "snowball-") && findExtension(inHeader, canonical([]byte(headerMetaPrefix+p.Name))) != nil
}
