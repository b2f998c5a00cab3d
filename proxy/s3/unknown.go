package s3

import (
	"bytes"
	"fmt"
	"strings"

	"github.com/ais/ais/internal/auth"
)

// A request with a parameter or header that ais does not know may ask for something other than the operation it was
// routed to. Such a write is refused. A read changes nothing, so it is refused only if it names a subresource.

// harmlessHeaders are the x-amz- headers that operations need not read, without that prefix. docs/reference/s3.md lists them.
var harmlessHeaders = map[string]bool{
	// Authentication and framing, which package auth reads.
	"Algorithm": true, "Credential": true, "Date": true, "Expires": true, "Signature": true, "Signedheaders": true,
	"Security-Token": true, "Content-Sha256": true, "Decoded-Content-Length": true, "Trailer": true,
	// Descriptions of the client or of a CDN.
	"User-Agent": true, "Api-Version": true, "Te": true, "Cf-Id": true, "Sdk-Invocation-Id": true, "Sdk-Request": true,
	// Inputs for features that are never switched on.
	"Request-Payer": true, "Mfa": true, "Bucket-Object-Lock-Token": true, "Confirm-Remove-Self-Bucket-Access": true,
	"Skip-Destination-Validation": true, "Object-Annotation-Directive": true,
	// Response headers, which some tools send back when they copy an object.
	"Request-Id": true, "Id-2": true, "Version-Id": true, "Expiration": true, "Tagging-Count": true, "Mp-Parts-Count": true,
	"Missing-Meta": true, "Replication-Status": true, "Restore": true, "Bucket-Region": true,
}

// noteUnknown records a header that is no field and that a write must not ignore.
func (r *request) noteUnknown(name []byte) {
	rest, amz := bytes.CutPrefix(name, []byte("X-Amz-"))
	switch {
	case amz && (harmlessHeaders[string(rest)] || bytes.HasPrefix(rest, []byte("Meta-"))):
	case amz && bytes.HasPrefix(rest, []byte("Checksum-")): // readChecksumHeader refuses an unknown algorithm
	case amz, string(name) == headerContentRange:
		r.unknown = strings.ToLower(string(name))
	}
}

// checkUnderstood refuses a request that r.op would carry out only in part.
func (r *request) checkUnderstood() error {
	writes := r.op.writes()
	for _, e := range r.extensions {
		if err := e.check(r.op); err != nil {
			return err
		}
	}
	for name, value := range r.args.All() {
		if err := findExtension(inQuery, name).check(r.op); err != nil {
			return err
		}
		if !r.understands(name, value, writes) && !r.formInQuery() { // STS checks its own parameters
			return notImplemented("query parameter", string(name))
		}
	}
	if !writes {
		return nil
	}
	if r.unknown != "" {
		return notImplemented("header", r.unknown)
	}
	if source, present := r.said(headerCopySource); present && len(source) == 0 {
		return failArgument("The copy source is empty.", "x-amz-copy-source", "")
	}
	for _, name := range restrictions {
		if len(r.peek(name)) > 0 && !r.op.applies(name) {
			return notImplemented("header", strings.ToLower(name))
		}
	}
	return nil
}

// restrictions are the fields that limit what a write does. An operation that ignored one would do more than was asked.
var restrictions = [...]string{headerIfMatch, headerIfNoneMatch, headerIfUnmodified, headerIfSize, headerIfModifiedTime, headerIfInitiated,
	headerCopyRange}

func (op *operation) writes() bool { return op.method != methodGet && op.method != methodHead }

// applies reports whether a write evaluates one of the restrictions.
func (op *operation) applies(restriction string) bool {
	switch restriction {
	case headerIfSize, headerIfModifiedTime:
		return op.name == "DeleteObject"
	case headerIfInitiated:
		return op.name == "AbortMultipartUpload"
	case headerCopyRange:
		return op.name == "UploadPartCopy"
	case headerIfMatch:
		if op.validated() {
			return true
		}
	}
	// Clients repeat the conditions of an upload on each of its requests. The completion evaluates them.
	return op.form || op.on == onObject && (op.sub == "" || op.sub == "uploadId" || op.sub == "uploads")
}

func notImplemented(kind, name string) error {
	return failWith(codeNotImplemented, fmt.Sprintf("The %s %.80q is not implemented for this request. Nothing was changed.", kind, name))
}

func (r *request) understands(name, value []byte, writes bool) bool {
	switch string(name) {
	case r.op.sub, "", "AWSAccessKeyId", "Signature", "Expires":
		return true
	case "x-id": // SDKs name the operation here; this one shares its URL with ListBuckets
		return string(value) != "ListDirectoryBuckets"
	case "max-directory-buckets":
		return false
	case "annotation", "part": // S3 reads these with GET, so a link must not return the object instead
		return !writes && len(value) > 0
	case "versionId":
		return !writes || r.op.versioned() || len(value) == 0
	case "partNumber":
		return !writes || r.op.method == methodPut && r.op.sub == "uploadId"
	case "prefix", "suffix", "delimiter", "marker", "start-after", "continuation-token", "key-marker", "version-id-marker", "upload-id-marker",
		"part-number-marker", "max-keys", "max-uploads", "max-parts", "max-buckets", "bucket-region", "fetch-owner", "list-type":
		return !writes
	case "encoding-type":
		return true
	}
	return !writes && len(value) > 0 || r.followsLink() || r.isField(name) || isExtra(strings.ToLower(string(name)))
}

// followsLink reports whether the request is a read by a link to an object. Web pages append any word to those, whereas a bare
// word from an SDK names a subresource, whose document the object's content must not be taken for.
func (r *request) followsLink() bool {
	return !r.op.writes() && r.op.on == onObject && r.op.sub == "" && r.identity.Kind != auth.Header
}

// isExtra reports whether a query parameter is a cache buster or a client's own annotation. S3 reserves the prefix x-
// for the latter, and names its subresources with words, never with numbers or hashes.
func isExtra(name string) bool {
	switch strings.ReplaceAll(name, "_", "-") {
	case "t", "ts", "v", "r", "cb", "time", "timestamp", "rand", "random", "nonce", "iefix", "nocache", "no-cache", "cachebust", "cachebuster",
		"cache-bust", "cache-buster", "content-length", "download", "dl", "inline", "raw", "fbclid", "gclid":
		return true
	}
	return strings.HasPrefix(name, "x-") || strings.HasPrefix(name, "response-") || strings.HasPrefix(name, "_") ||
		strings.HasPrefix(name, "utm_") || strings.ContainsAny(name, "0123456789") && strings.Trim(name, "0123456789abcdefv-._") == ""
}

// unsupportedElements are the elements of S3 documents that ask for a feature that ais lacks.
var unsupportedElements = map[string]bool{
	"DefaultEventHold": true, "EventHold": true, "EventHoldDuration": true, "Location": true, "Bucket": true, "LoggingEnabled": true,
	"SelectParameters": true, "OutputLocation": true,
}

// malformedXML is MalformedXML with its reason.
func malformedXML(reason string) error {
	return failWith(codeMalformedXML, answers[codeMalformedXML].message+" Reason: "+strings.ToValidUTF8(reason, "\uFFFD")+".")
}
