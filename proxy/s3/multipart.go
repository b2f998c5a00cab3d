package s3

import (
	"cmp"
	"strings"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/checksum"
	"github.com/ais/ais/internal/syntax"
)

// readUpload reads uploadId. What cannot be an id is the id of no upload.
func (r *request) readUpload() (ais.WriteID, error) {
	text := r.arg("uploadId")
	id, err := ais.ParseWriteID(text)
	if err != nil {
		return id, noSuchUpload(text, err)
	}
	return id, nil
}

func noSuchUpload(id string, err error) error {
	return &failure{code: codeNoSuchUpload, err: err, detail: []ais.Pair{{Name: "UploadId", Value: id}}}
}

// uploading adds the upload's id to the error of one that is not there.
func (r *request) uploading(err error) error {
	if ais.IsKind(err, ais.NotFound) && ais.NounOf(err) == ais.NounUpload {
		return noSuchUpload(r.arg("uploadId"), err)
	}
	return err
}

func (r *request) createUpload() error {
	attributes, err := r.readAttributes()
	if err != nil {
		return err
	}
	if attributes.Checksum, err = r.readDeclaredChecksum(); err != nil {
		return err
	}
	encryption, err := r.beginEncryption(true)
	if err != nil {
		return err
	}
	defer encryption.end()
	encryption.declare(&attributes)
	u, err := r.caller.CreateUpload(r.bucket, r.address.key, attributes)
	if err != nil {
		return err
	}
	if a := attributes.Checksum.Algorithm; a != ais.ChecksumNone {
		r.set(headerChecksumAlgorithm, checksum.Name(a))
		r.set(headerChecksumType, checksumType(attributes.Checksum.Composite))
	}
	encryption.tell(r)
	b := appendDocument(nil, "InitiateMultipartUploadResult")
	b = appendElement(b, "Bucket", r.bucket.Name)
	b = appendElement(b, "Key", r.address.key)
	b = appendElement(b, "UploadId", u.ID.String())
	r.sendXML(appendClose(b, "InitiateMultipartUploadResult"))
	return nil
}

// readDeclaredChecksum reads which checksum the object is to have, and of which type. SHA1 and SHA256
// cannot be computed for the whole from the parts, and CRC64NVME is for the whole only.
func (r *request) readDeclaredChecksum() (c ais.Checksum, err error) {
	if c.Algorithm, err = r.readAlgorithm(); err != nil {
		return c, err
	}
	kind := r.header(headerChecksumType)
	name := checksum.Name(c.Algorithm)
	switch {
	case kind != "" && !strings.EqualFold(kind, "COMPOSITE") && !strings.EqualFold(kind, "FULL_OBJECT"):
		return c, failWith(codeInvalidRequest, "Value for x-amz-checksum-type header is invalid.")
	case c.Algorithm == ais.ChecksumNone && kind != "":
		return c, failWith(codeInvalidRequest, "The x-amz-checksum-type header can only be used with the x-amz-checksum-algorithm header.")
	case c.Algorithm == ais.ChecksumNone:
		return c, nil
	case kind == "":
		c.Composite = !checksum.FullObjectOnly(c.Algorithm)
	case strings.EqualFold(kind, "COMPOSITE"):
		if checksum.FullObjectOnly(c.Algorithm) {
			return c, failWith(codeInvalidRequest, "The COMPOSITE checksum type cannot be used with the "+strings.ToLower(name)+" checksum algorithm.")
		}
		c.Composite = true
	case !checksum.Composable(c.Algorithm):
		return c, failWith(codeInvalidRequest, "The FULL_OBJECT checksum type cannot be used with the "+strings.ToLower(name)+" checksum algorithm.")
	}
	return c, nil
}

// declared gives what an open upload has declared of its object, and how the parts are encrypted. So it also tells whether there is
// such an upload, before the body of a part is read.
func (r *request) declared(id ais.WriteID) (*ais.Attributes, *objectKey, error) {
	u, err := r.caller.Upload(string(r.op.action), r.onUpload(id))
	if err != nil {
		return nil, nil, r.uploading(err)
	}
	encryption, err := r.unlockPart(u)
	return &u.Attributes, encryption, err
}

func (r *request) uploadPart() error {
	number, err := r.readPartNumber()
	if err != nil {
		return err
	}
	id, err := r.readUpload()
	if err != nil {
		return err
	}
	size, err := r.bodySize()
	if err != nil {
		return err
	}
	want, err := r.readDigests()
	if err != nil {
		return err
	}
	object, encryption, err := r.declared(id)
	if err != nil {
		return err
	}
	defer encryption.end()
	declared := object.Checksum
	if a := declared.Algorithm; a != ais.ChecksumNone && a != want.algorithm && (want.algorithm != ais.ChecksumNone || declared.Composite) {
		actual := "null" // what is made of the parts' checksums needs each from the client
		if want.algorithm != ais.ChecksumNone {
			actual = checksum.Name(want.algorithm)
		}
		return failWith(codeInvalidRequest, "Checksum Type mismatch occurred, expected checksum Type: "+checksum.Name(a)+", actual checksum Type: "+actual)
	}
	kept := cmp.Or(declared.Algorithm, ais.ChecksumCRC64NVME) // as AWS has it where nothing was declared
	r.body.begin(r, want, kept)
	if kept != r.body.want.algorithm {
		r.body.also = checksum.New(kept)
	}
	body, begin := encryption.part(&r.body)
	put := &ais.PartRequest{
		Bucket: r.bucket, Name: r.address.key, Upload: id, Number: number, Size: size, Begin: begin, Body: body,
		Seal: func() (ais.ETag, ais.Checksum, error) {
			err := r.body.finish()
			sum := r.body.checksum()
			if r.body.also != nil {
				sum = ais.Checksum{Algorithm: kept, Value: r.body.also.Sum(nil)}
			}
			return encryption.tag(ais.ETag{Sum: r.body.etag}), sum, err
		},
	}
	r.markUnencrypted(&put.Unencrypted, encryption)
	part, err := r.caller.PutPart(put)
	if err != nil {
		return r.uploading(err)
	}
	r.setETag(part.ETag)
	sum := r.body.checksum()
	r.setPartChecksum(&sum)
	encryption.tellPart(r)
	return nil
}

// setPartChecksum tells the checksum of a part, which has no type.
func (r *request) setPartChecksum(c *ais.Checksum) {
	r.setChecksum(c)
	r.ctx.Response.Header.Del(headerChecksumType)
}

func (r *request) uploadPartCopy() error {
	number, err := r.readPartNumber()
	if err != nil {
		return err
	}
	_, reader, err := r.openSource(false)
	if err != nil {
		return err
	}
	defer reader.Close()
	id, err := r.readUpload()
	if err != nil {
		return err
	}
	object, encryption, err := r.declared(id)
	if err != nil {
		return err
	}
	defer encryption.end()
	kept := cmp.Or(object.Checksum.Algorithm, ais.ChecksumCRC64NVME)
	o := reader.Object()
	piece := syntax.Span{Size: o.Size}
	if header := r.header(headerCopyRange); header != "" {
		var ok bool
		if piece, ok = syntax.ParseCopyRange(header); !ok {
			return failArgument("The x-amz-copy-source-range value must be of the form bytes=first-last where first and last are the zero-based offsets of the first and last bytes to copy", "x-amz-copy-source-range", header)
		}
		if piece.Offset >= o.Size || piece.Size > o.Size-piece.Offset {
			return failArgument("Range specified is not valid for source object of size: "+itoa(o.Size), "x-amz-copy-source-range", header)
		}
	}
	if piece.Size > ais.PartMax {
		return failWith(codeInvalidRequest, "The specified copy source is larger than the maximum allowable size for a copy source: "+itoa(ais.PartMax))
	}
	source := r.beginCopy(o, reader, piece, kept)
	defer source.Close()
	body, begin := encryption.part(&r.body)
	part, err := r.caller.PutPart(&ais.PartRequest{
		Bucket: r.bucket, Name: r.address.key, Upload: id, Number: number, Size: piece.Size, Begin: begin, Body: body,
		Seal: func() (ais.ETag, ais.Checksum, error) {
			tag, sum, err := r.finishCopy(o, kept)
			return encryption.tag(tag), sum, err
		},
	})
	if err != nil {
		return r.uploading(err)
	}
	encryption.tellPart(r)
	b := appendDocument(nil, "CopyPartResult")
	b = appendTimeElement(b, "LastModified", part.ModifiedUnix)
	b = appendETagElement(b, part.ETag)
	if object.Checksum.Algorithm != ais.ChecksumNone {
		sum := part.Checksum
		b = appendChecksumElement(b, &sum)
	}
	r.sendXML(appendClose(b, "CopyPartResult"))
	return nil
}

func (r *request) abortUpload() error {
	id, err := r.readUpload()
	if err != nil {
		return err
	}
	if text := r.header(headerIfInitiated); text != "" {
		unix, ok := parseHTTPTime(text)
		if !ok {
			return failArgument("Invalid Argument", "x-amz-if-match-initiated-time", text)
		}
		u, err := r.caller.Upload(string(r.op.action), r.onUpload(id))
		if err != nil {
			return r.uploading(err)
		}
		if u.InitiatedUnix/1000 != unix && unix <= r.now().Unix() { // what is to come counts as unsaid
			return &failure{code: codePreconditionFailed, detail: []ais.Pair{{Name: "Condition", Value: "x-amz-if-match-initiated-time"}}}
		}
	}
	if err := r.caller.Abort(r.onUpload(id)); err != nil {
		return r.uploading(err)
	}
	r.noContent()
	return nil
}
