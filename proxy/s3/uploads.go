package s3

import (
	"math"
	"slices"
	"strings"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/checksum"
	"github.com/ais/ais/internal/syntax"
)

func (r *request) listParts() error {
	id, err := r.readUpload()
	if err != nil {
		return err
	}
	limit, err := readLimit(&r.args, "max-parts")
	if err != nil {
		return err
	}
	after := int64(0)
	if text := r.arg("part-number-marker"); text != "" {
		var ok bool
		if after, ok = syntax.ParseDigits(text); !ok || after > math.MaxInt32 {
			return badLimit("part-number-marker", text)
		}
	}
	after = min(after, ais.PartsMax)
	got, err := r.caller.ListParts(r.onUpload(id), int(after), limit)
	if err != nil {
		return r.uploading(err)
	}
	u := &got.Upload
	p := r.h.newPage()
	b := appendDocument(p.b, "ListPartsResult")
	b = appendElement(b, "Bucket", r.bucket.Name)
	b = appendElement(b, "Key", r.address.key)
	b = appendElement(b, "UploadId", u.ID.String())
	b = r.appendOwner(b, "Initiator", u.Attributes.Owner)
	b = r.appendOwner(b, "Owner", u.Attributes.Owner)
	b = appendStorageClass(b, u.Attributes.StorageClass)
	b = appendIntElement(b, "PartNumberMarker", after)
	b = appendIntElement(b, "NextPartNumberMarker", int64(got.Next))
	b = appendIntElement(b, "MaxParts", int64(limit))
	b = appendBoolElement(b, "IsTruncated", got.Truncated)
	b = appendDeclared(b, &u.Attributes.Checksum)
	for i := range got.Parts {
		part := &got.Parts[i]
		b = append(b, "<Part>"...)
		b = appendIntElement(b, "PartNumber", int64(part.Number))
		b = appendTimeElement(b, "LastModified", part.ModifiedUnix)
		b = appendETagElement(b, part.ETag)
		b = appendIntElement(b, "Size", part.Size)
		b = appendChecksumElement(b, &part.Checksum)
		b = append(b, "</Part>"...)
	}
	p.b = appendClose(b, "ListPartsResult")
	p.send(r)
	return nil
}

// appendDeclared appends which checksum an upload has declared.
func appendDeclared(b []byte, c *ais.Checksum) []byte {
	if c.Algorithm == ais.ChecksumNone {
		return b
	}
	b = appendElement(b, "ChecksumAlgorithm", checksum.Name(c.Algorithm))
	return appendElement(b, "ChecksumType", checksumType(c.Composite))
}

func (r *request) listUploads() error {
	l, err := r.readListing("max-uploads")
	if err != nil {
		return err
	}
	keyMarker, uploadMarker := r.arg("key-marker"), r.arg("upload-id-marker")
	if keyMarker == "" {
		uploadMarker = "" // alone it counts for nothing
	}
	from, err := r.uploadsFrom(l.prefix, l.delimiter, keyMarker, uploadMarker)
	if err != nil {
		return err
	}
	from.Delimiter, from.Limit = l.delimiter, l.limit
	got := &ais.UploadPage{}
	if l.limit > 0 {
		if got, err = r.caller.ListUploads(&from); err != nil {
			return err
		}
	}
	if got.Truncated && slices.Contains(got.Prefixes, got.NextName) {
		if got.NextUpload, err = r.firstUpload(from, got.NextName); err != nil {
			return err
		}
	}
	p := r.h.newPage()
	b := appendDocument(p.b, "ListMultipartUploadsResult")
	b = appendElement(b, "Bucket", r.bucket.Name)
	b = appendNameElement(b, "KeyMarker", keyMarker, l.url)
	b = appendElement(b, "UploadIdMarker", uploadMarker)
	if got.Truncated {
		b = appendNameElement(b, "NextKeyMarker", got.NextName, l.url)
		if !got.NextUpload.IsZero() {
			b = appendElement(b, "NextUploadIdMarker", got.NextUpload.String())
		}
	}
	b = l.appendPrefix(b)
	b = l.appendTail(b, "MaxUploads", got.Truncated)
	for i := range got.Uploads {
		u := &got.Uploads[i]
		b = append(b, "<Upload>"...)
		b = appendNameElement(b, "Key", u.Name, l.url)
		b = appendElement(b, "UploadId", u.ID.String())
		b = r.appendOwner(b, "Initiator", u.Attributes.Owner)
		b = r.appendOwner(b, "Owner", u.Attributes.Owner)
		b = appendStorageClass(b, u.Attributes.StorageClass)
		b = appendTimeElement(b, "Initiated", u.InitiatedUnix)
		b = appendDeclared(b, &u.Attributes.Checksum)
		b = append(b, "</Upload>"...)
	}
	for _, prefix := range got.Prefixes {
		b = appendPrefix(b, prefix, l.url)
	}
	p.b = appendClose(b, "ListMultipartUploadsResult")
	p.send(r)
	return nil
}

// uploadsFrom says where a list of uploads begins. The upload marker is one of the first name at or behind the key marker
// that has uploads, which need not be the key marker itself: that may be a common prefix. One that is open under a later
// name is refused. One that is not found was open once: who aborts uploads page by page must get on. Its place under
// a common prefix is then unknown, so the list goes on after that prefix, which it has shown.
func (r *request) uploadsFrom(prefix, delimiter, keyMarker, uploadMarker string) (ais.UploadListRequest, error) {
	from := ais.UploadListRequest{Bucket: r.bucket, Prefix: prefix, AfterName: keyMarker}
	if uploadMarker == "" {
		return from, nil
	}
	refused := failArgument("Invalid uploadId marker", "upload-id-marker", uploadMarker)
	id, err := ais.ParseWriteID(uploadMarker)
	if err != nil || id.IsZero() {
		return from, refused
	}
	from.AfterUpload, from.Limit = leastUpload(), ais.ListLimitMax
	near, err := r.caller.ListUploads(&from)
	if err != nil {
		return from, err
	}
	from.AfterUpload = id
	folded := isCommonPrefix(keyMarker, prefix, delimiter)
	i := slices.IndexFunc(near.Uploads, func(u ais.Upload) bool { return u.ID == id })
	switch {
	case i >= 0 && (near.Uploads[i].Name == near.Uploads[0].Name || folded && strings.HasPrefix(near.Uploads[i].Name, keyMarker)):
		from.AfterName = near.Uploads[i].Name
	case i >= 0:
		return from, refused
	case folded:
		from.AfterUpload = ais.WriteID{}
	}
	return from, nil
}

// isCommonPrefix reports whether a listing folds keys into name.
func isCommonPrefix(name, prefix, delimiter string) bool {
	rest, under := strings.CutPrefix(name, prefix)
	_, after, found := strings.Cut(rest, delimiter)
	return under && delimiter != "" && found && after == ""
}

// leastUpload is an id before those of all uploads.
func leastUpload() ais.WriteID { return ais.WriteID{len(ais.WriteID{}) - 1: 1} }

// firstUpload finds the upload by which a common prefix came into a page that begins at from.
func (r *request) firstUpload(from ais.UploadListRequest, prefix string) (ais.WriteID, error) {
	if !strings.HasPrefix(from.AfterName, prefix) {
		from.AfterName, from.AfterUpload = prefix, leastUpload()
	}
	from.Prefix, from.Delimiter, from.Limit = prefix, "", 1
	got, err := r.caller.ListUploads(&from)
	if err != nil || len(got.Uploads) == 0 { // it is gone since
		return ais.WriteID{}, err
	}
	return got.Uploads[0].ID, nil
}
