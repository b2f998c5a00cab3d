package s3

import (
	"github.com/ais/ais"
	"github.com/ais/ais/internal/checksum"
	"github.com/ais/ais/internal/objectio"
	"github.com/ais/ais/internal/sse"
	"github.com/ais/ais/internal/syntax"
	"github.com/ais/ais/proxy/gate"
)

// openSource opens what a copy reads: it must be there, the identity must be allowed to read it, and
// the conditions on it must hold. withTags is set if its tags are copied too. The caller closes the reader.
func (r *request) openSource(withTags bool) (copySource, ais.ObjectReader, error) {
	src, err := r.readCopySource()
	if err != nil {
		return src, nil, err
	}
	bucket, err := r.lookup(src.bucket)
	if err != nil {
		return src, nil, err
	}
	if !r.h.ownedAsExpected(bucket, r.peek(headerExpectedSource)) {
		return src, nil, fail(codeAccessDenied)
	}
	on := gate.Resource{Bucket: bucket, Key: src.key, Version: src.version, Remote: true}
	reader, err := r.openLatest(on)
	if err != nil {
		return src, nil, sourceMissing(err, &src)
	}
	c := r.readCondition(sourceConditions)
	if err = c.Check(reader.Object()); err == nil {
		err = reader.Object().CheckContent()
	}
	if err == nil && withTags && len(reader.Object().Attributes.Tags) > 0 {
		err = r.caller.AllowDetail(gate.GetTagging, on, reader.Object())
	}
	if err == nil {
		var u *unlocked
		if u, err = r.unlock(reader.Object(), sourceKey()); err == nil {
			reader, err = u.read(reader)
		}
	}
	if err != nil {
		_ = reader.Close() // the error that counts is err
		return src, nil, err
	}
	o := reader.Object()
	if src.version != nil || bucket.Versioning != ais.VersioningOff {
		r.set(headerCopyVersion, o.Version.String())
	}
	return src, reader, nil
}

// openLatest opens the source of a copy. A cached bucket asks its backend, because the client may delete the source next.
// A range of a source that turns out to be outdated fails, because the client may have chosen it by the outdated size.
func (r *request) openLatest(on gate.Resource) (_ ais.ObjectReader, err error) {
	var known *ais.Object
	latest := on.Bucket.Cached()
	if latest && r.hasHeader(headerCopyRange) {
		if known, err = r.caller.Stat(gate.GetObject, on); err != nil {
			return nil, err
		}
	}
	on.Latest = latest
	reader, err := r.caller.Open(gate.GetObject, on)
	if err == nil && known != nil && known.Attributes.ETag != reader.Object().Attributes.ETag {
		_ = reader.Close() // nothing was read
		return nil, failWith(codePreconditionFailed, "The source has changed in its backend. Start the copy again.")
	}
	return reader, err
}

// sourceMissing is request.reading for the source of a copy.
func sourceMissing(err error, src *copySource) error {
	if !ais.IsKind(err, ais.NotFound) {
		return err
	}
	detail := []ais.Pair{{Name: "Key", Value: src.key}}
	switch {
	case ais.NounOf(err) == ais.NounMarker && src.version != nil:
		return &failure{code: codeInvalidRequest, err: err,
			message: "The source of a copy request may not specifically refer to a delete marker by version id."}
	case src.version != nil:
		return &failure{code: codeNoSuchVersion, err: err, detail: append(detail, ais.Pair{Name: "VersionId", Value: src.version.String()})}
	}
	return &failure{code: codeNoSuchKey, err: err, detail: detail}
}

func (r *request) copyObject() error {
	own, err := r.readAttributes()
	if err != nil {
		return err
	}
	replace, err := r.readDirective(headerMetadataDirective, "Unknown metadata directive.")
	if err != nil {
		return err
	}
	retag, err := r.readDirective(headerTaggingDirective, "Unknown tagging directive.")
	if err != nil {
		return err
	}
	algorithm, err := r.readAlgorithm()
	if err != nil {
		return err
	}
	encryption, err := r.beginEncryption(false)
	if err != nil {
		return err
	}
	defer encryption.end()
	src, reader, err := r.openSource(!retag)
	if err != nil {
		return err
	}
	defer reader.Close()
	o := reader.Object()
	if o.Size > ais.PartMax {
		return failWith(codeInvalidRequest, "The specified copy source is larger than the maximum allowable size for a copy source: "+itoa(ais.PartMax))
	}
	changes := replace || retag || encryption != nil || algorithm != ais.ChecksumNone || own.WebsiteRedirect != "" ||
		r.hasHeader(headerStorageClass) && own.StorageClass != o.Attributes.StorageClass
	if src.address == r.address && src.version == nil && !changes {
		return failWith(codeInvalidRequest, "This copy request is illegal because it is trying to copy an object to itself without changing the object's metadata, storage class, website redirect location or encryption attributes.")
	}
	attributes := copiedAttributes(&o.Attributes, own, replace, retag)
	if algorithm == ais.ChecksumNone {
		algorithm = o.Attributes.Checksum.Algorithm
	}
	source := r.beginCopy(o, reader, syntax.Span{Size: o.Size}, algorithm)
	defer source.Close()
	encryption.declare(&attributes)
	var reuse *ais.Reuse
	if o.Bucket == r.bucket.ID && src.key == r.address.key { // also from a snapshot
		reuse = r.reusePayload(reader, encryption, algorithm, &attributes)
	}
	made, err := r.caller.Put(&ais.PutRequest{
		Bucket: r.bucket, Name: r.address.key, Size: o.Size, Body: encryption.body(&r.body),
		Condition: r.readCondition(objectConditions), Origin: ais.OriginCopy, Reuse: reuse,
		Seal: func() (ais.Attributes, error) {
			var err error
			attributes.ETag, attributes.Checksum, err = r.finishCopy(o, algorithm)
			encryption.seal(&attributes)
			return attributes, err
		},
	}, &attributes)
	if err != nil {
		return r.writing(err)
	}
	r.setWritten(made.Version)
	encryption.tell(r)
	r.sendCopyResult("CopyObjectResult", made.ModifiedUnix, made.Attributes.ETag, &made.Attributes.Checksum)
	return nil
}

// readDirective reads COPY or REPLACE; true is REPLACE.
func (r *request) readDirective(name, complaint string) (bool, error) {
	switch v := r.header(name); v {
	case "", "COPY":
		return false, nil
	case "REPLACE":
		return true, nil
	default:
		return false, failArgument(complaint, name, v)
	}
}

// readAlgorithm reads x-amz-checksum-algorithm.
func (r *request) readAlgorithm() (ais.ChecksumAlgorithm, error) {
	v := r.header(headerChecksumAlgorithm)
	if v == "" {
		return ais.ChecksumNone, nil
	}
	a, ok := checksum.Parse(v)
	if !ok {
		return a, unknownAlgorithm()
	}
	return a, nil
}

// copiedAttributes gives the attributes of a copy: those of the source, or those of the request where
// it says REPLACE. Storage class, redirect and owner are never copied.
func copiedAttributes(source *ais.Attributes, own ais.Attributes, replace, retag bool) ais.Attributes {
	a := own
	if !replace {
		a = *source
		a.StorageClass, a.WebsiteRedirect, a.Owner, a.ACL = own.StorageClass, own.WebsiteRedirect, own.Owner, own.ACL
		a.Retention, a.LegalHold, a.Encryption, a.Unknown = own.Retention, own.LegalHold, nil, nil
	}
	if a.Tags = source.Tags; retag {
		a.Tags = own.Tags
	}
	return a
}

// tagKnown reports whether the MD5 of o's bytes is known already: by its tag, unless it is multipart, or has a tag that does
// not tell it.
func tagKnown(o *ais.Object) bool {
	return o.PartCount == 0 && o.Attributes.ETag.Parts == 0 && sse.TellsMD5(o.Attributes.Encryption) && len(o.Attributes.Imported) == 0
}

// sumKnown reports whether a checksum of all of o's bytes is known already.
func sumKnown(o *ais.Object, a ais.ChecksumAlgorithm) bool {
	c := &o.Attributes.Checksum
	return a != ais.ChecksumNone && c.Algorithm == a && !c.Composite && c.Value != nil
}

// beginCopy makes a piece of o the body of the request. Digests of the whole that are known are not
// computed again: the store has verified every block that it gives. The caller closes the result before reader.
func (r *request) beginCopy(o *ais.Object, reader ais.ObjectReader, piece syntax.Span, a ais.ChecksumAlgorithm) *objectio.Reader {
	whole := piece.Size == o.Size
	if whole && sumKnown(o, a) {
		a = ais.ChecksumNone
	}
	source := objectio.NewReader(r.context(), reader, piece.Offset, piece.Size)
	r.body.beginCopy(source, a, whole && tagKnown(o))
	return source
}

// finishCopy ends a body that beginCopy began.
func (r *request) finishCopy(o *ais.Object, a ais.ChecksumAlgorithm) (ais.ETag, ais.Checksum, error) {
	if err := r.body.finish(); err != nil {
		return ais.ETag{}, ais.Checksum{}, err
	}
	tag, sum := ais.ETag{Sum: r.body.etag}, r.body.checksum()
	if r.body.skipMD5 {
		tag = o.Attributes.ETag
	}
	if r.body.sum == nil && a != ais.ChecksumNone {
		sum = o.Attributes.Checksum
	}
	return tag, sum, nil
}

func (r *request) sendCopyResult(document string, modified int64, tag ais.ETag, sum *ais.Checksum) {
	b := appendDocument(nil, document)
	b = appendTimeElement(b, "LastModified", modified)
	b = appendETagElement(b, tag)
	if b = appendChecksumElement(b, sum); sum.Value != nil {
		b = appendElement(b, "ChecksumType", checksumType(sum.Composite))
	}
	r.sendXML(appendClose(b, document))
}
