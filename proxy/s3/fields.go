package s3

import (
	"bytes"
	"slices"
	"strings"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/checksum"
	"github.com/valyala/fasthttp"
)

// A field is an input of an operation that a client may send as a header, as several header lines, or in the query.
// readFields brings all three into one form, so that policies and operations read the same value.

// field describes a header that operations read.
type field struct {
	number int
	list   bool // several lines mean their comma-separated concatenation
}

// listFields and singleFields are the headers that operations read, besides checksums, grants and user metadata.
var (
	listFields = [...]string{headerCacheControl, headerContentEncoding, headerContentLanguage, headerIfMatch, headerIfNoneMatch,
		headerCopyIfMatch, headerCopyIfNoneMatch, headerObjectAttributes, headerOptionalAttributes, headerRequestHeaders}
	singleFields = [...]string{headerACL, headerBucketLock, headerBypass, headerChecksumAlgorithm, headerChecksumMode, headerChecksumType,
		headerContentDisp, headerContentMD5, headerContentType, headerCopyCustomerAlgorithm, headerCopyCustomerKey, headerCopyCustomerMD5,
		headerCopyIfModified, headerCopyIfUnmodified, headerCopyRange, headerCopySource, headerCustomerAlgorithm, headerCustomerKey,
		headerCustomerMD5, headerEncryption, headerEncryptionBucketKey, headerEncryptionContext, headerEncryptionKeyID, headerExpectedOwner,
		headerExpectedSource, headerExpires, headerIfInitiated, headerIfModified, headerIfModifiedTime, headerIfRange, headerIfSize,
		headerIfUnmodified, headerLockHold, headerLockMode, headerLockUntil, headerMaxParts, headerMetadataDirective, headerMultipartSize,
		headerNamespace, headerOwnership, headerPartMarker, headerRange, headerSDKChecksum, headerStorageClass, headerTagging,
		headerTaggingDirective, headerTransitionSize, headerWebsiteRedirect}
)

const fieldCount = len(listFields) + len(singleFields) + len(grantHeaders) + len(checksumHeaders)

func newFields() map[string]field {
	all := map[string]field{}
	for _, name := range listFields {
		all[name] = field{len(all), true}
	}
	for _, h := range grantHeaders {
		all[h.name] = field{len(all), true}
	}
	for _, name := range slices.Concat(singleFields[:], checksumHeaders[1:]) {
		all[name] = field{number: len(all)}
	}
	return all
}

// readFields sets r.fields. The request as sent stays unchanged, because it is signed and may be served again.
func (r *request) readFields() error {
	var seen [fieldCount]bool
	for name, value := range r.ctx.Request.Header.All() {
		f, known := r.h.fields[string(name)]
		if !known {
			if !r.noteExtension(name, value) {
				r.noteUnknown(name)
			}
			continue
		}
		if seen[f.number] {
			if err := r.joinLines(string(name), f, value); err != nil {
				return err
			}
		}
		seen[f.number] = true
	}
	for name, value := range r.args.All() {
		if !r.isField(name) {
			continue
		}
		if err := r.takeFromQuery(canonical(name), value); err != nil {
			return err
		}
	}
	return nil
}

// ownFields returns r.fields for changing.
func (r *request) ownFields() *fasthttp.RequestHeader {
	if r.fields == &r.ctx.Request.Header {
		r.fields = new(fasthttp.RequestHeader)
		for name, value := range r.ctx.Request.Header.All() {
			r.fields.AddBytesKV(name, value)
		}
		r.fields.SetNoDefaultContentType(true)
	}
	return r.fields
}

// wipeFields erases the copies of customer keys. Package httpserver erases the originals.
func (r *request) wipeFields() {
	if r.fields != &r.ctx.Request.Header {
		clear(r.peek(headerCustomerKey))
		clear(r.peek(headerCopyCustomerKey))
	}
	r.fields = nil
}

func (r *request) joinLines(name string, f field, value []byte) error {
	lines := r.ctx.Request.Header.PeekAll(name)
	if f.list {
		value = bytes.Join(lines, []byte(","))
	} else if !bytes.Equal(lines[0], value) {
		return twoValues(name)
	}
	h := r.ownFields()
	h.Del(name)
	h.SetBytesV(name, value)
	return nil
}

func twoValues(name string) error {
	return failArgument("The request gives this field two different values.", strings.ToLower(name), "")
}

// isField reports whether a query parameter stands for a header. Standard headers do so only where a signature covers them.
func (r *request) isField(name []byte) bool {
	if _, amz := cutPrefixFold(name, "x-amz-"); amz {
		return true
	}
	if r.args.Has("AWSAccessKeyId") {
		return equalFold(name, "content-type") || equalFold(name, "content-md5")
	}
	if !r.args.Has("X-Amz-Signature") {
		return false
	}
	_, known := r.h.fields[string(canonical(name))]
	return known
}

func (r *request) takeFromQuery(name, value []byte) error {
	r.noteExtension(name, value)
	f, known := r.h.fields[string(name)]
	if _, user := cutPrefixFold(name, headerMetaPrefix); !known && !user {
		r.noteUnknown(name)
		return nil
	}
	if !headerText(name, value) {
		return failArgument("This query parameter cannot be a header.", string(name), "")
	}
	if isPlaceholder(string(name), string(value)) {
		return nil
	}
	switch earlier, present := r.said(string(name)); {
	case !present, string(name) == headerContentType: // HTTP clients add a type of their own; the signed one counts
	case bytes.Equal(earlier, value):
		return nil
	case f.list || !known:
		value = slices.Concat(earlier, []byte(","), value)
	default:
		return twoValues(string(name))
	}
	r.ownFields().SetCanonical(name, value)
	return nil
}

// isPlaceholder recognizes what SDKs put into a presigned upload link before the body is known: the name of a checksum
// algorithm, and the checksum of an empty body.
func isPlaceholder(name, value string) bool {
	if a := slices.Index(checksumHeaders[:], name); a > 0 {
		return value == string(checksum.AppendEncode(nil, checksum.New(ais.ChecksumAlgorithm(a)).Sum(nil)))
	}
	return name == headerSDKChecksum
}
