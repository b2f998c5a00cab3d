package s3

import (
	"github.com/ais/ais"
	"github.com/ais/ais/internal/auth"
	"github.com/ais/ais/internal/httpserver"
)

// bodySize is the number of bytes that the request stores; -1 where only the end of a chunked body
// will tell.
func (r *request) bodySize() (int64, error) {
	if r.upload.from != nil {
		return -1, nil
	}
	size := r.payload.Size(httpserver.RequestBody(r.ctx).Size())
	if size == 0 && !contentLengthGiven(&r.ctx.Request.Header) && !r.declaresEmptyBody() {
		return 0, fail(codeMissingContentLength)
	}
	if size > ais.PartMax {
		return 0, &failure{code: codeEntityTooLarge, detail: []ais.Pair{
			{Name: "ProposedSize", Value: itoa(size)}, {Name: "MaxSizeAllowed", Value: itoa(ais.PartMax)}}}
	}
	return size, nil
}

// declaresEmptyBody reports whether the request has the digest of an empty body. Without that or a length, a proxy may
// have dropped the body, and an empty object would replace a good one.
func (r *request) declaresEmptyBody() bool {
	return string(r.ctx.Request.Header.Peek("X-Amz-Content-Sha256")) == auth.EmptySHA256
}

func (r *request) putObject() error {
	size, err := r.bodySize()
	if err != nil {
		return err
	}
	if r.asksFor(headerUnpack) {
		return bulkUpload{r}.serve()
	}
	attributes, err := r.readAttributes()
	if err != nil {
		return err
	}
	want, err := r.readDigests()
	if err != nil {
		return err
	}
	encryption, err := r.beginEncryption(false)
	if err != nil {
		return err
	}
	defer encryption.end()
	r.body.begin(r, want, ais.ChecksumCRC64NVME) // as AWS does, where the client has none
	copy(attributes.ETag.Sum[:], want.md5)       // a cached bucket passes it on
	put := r.newPut(size, &attributes, encryption)
	r.markUnencrypted(&put.Unencrypted, encryption)
	o, err := r.caller.Put(put, &attributes)
	if err != nil {
		return r.writing(err)
	}
	r.setETag(o.Attributes.ETag)
	r.setChecksum(&o.Attributes.Checksum)
	r.setWritten(o.Version)
	r.setInt(headerObjectSize, o.Size)
	encryption.tell(r)
	r.setExpiration(o)
	return nil
}

// markUnencrypted sets the field Unencrypted of a write whose bytes are the request's body.
func (r *request) markUnencrypted(field *bool, e *objectKey) {
	*field = e == nil && !r.bucket.Cached()
	if r.upload.from == nil && !r.payload.Chunked() {
		httpserver.InvitePlain(r.ctx, field)
	}
}

// newPut returns the write of r.body, which has begun. Its Seal completes the attributes.
func (r *request) newPut(size int64, attributes *ais.Attributes, encryption *objectKey) *ais.PutRequest {
	encryption.declare(attributes)
	return &ais.PutRequest{
		Bucket:    r.bucket,
		Name:      r.address.key,
		Size:      size,
		Body:      encryption.body(&r.body),
		Condition: r.readCondition(objectConditions),
		Origin:    r.origins(),
		Seal: func() (ais.Attributes, error) {
			if err := r.body.finish(); err != nil {
				return *attributes, err
			}
			attributes.ETag.Sum = r.body.etag
			attributes.Checksum = r.body.checksum()
			encryption.seal(attributes)
			return *attributes, nil
		},
	}
}

// origins is how the object comes that is stored.
func (r *request) origins() ais.Origin {
	if r.upload.from != nil {
		return ais.OriginPost
	}
	return ais.OriginPut
}

// writing adds to the error of a write what the store cannot know: a condition on an object that is
// not there is a missing key.
func (r *request) writing(err error) error {
	if ais.IsKind(err, ais.NotFound) && ais.NounOf(err) == ais.NounObject {
		return &failure{code: codeNoSuchKey, err: err, detail: []ais.Pair{{Name: "Key", Value: r.address.key}}}
	}
	return err
}
