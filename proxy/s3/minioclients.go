package s3

import (
	"bytes"
	"strings"

	"github.com/valyala/fasthttp"

	"github.com/ais/ais/internal/policy/miniopolicy"
)

// Where one of MinIO's SDKs depends on a difference between MinIO and AWS, it gets MinIO's behaviour.

func (r *request) comesFrom(sdk string) bool { return bytes.Contains(r.ctx.UserAgent(), []byte(sdk)) }

// putBucketTagging answers 204, except to minio-js, which takes anything but 200 for a failure.
func (r *request) putBucketTagging() error {
	err := bucketTagging.put(r)
	if err == nil && r.comesFrom("minio-js/") {
		r.ctx.SetStatusCode(fasthttp.StatusOK)
	}
	return err
}

// encodedCopySource returns x-amz-copy-source. minio-js does not encode a plus, which would name the key with a space.
func (r *request) encodedCopySource() string {
	if r.comesFrom("minio-js/") {
		return strings.ReplaceAll(r.header(headerCopySource), "+", "%2B")
	}
	return r.header(headerCopySource)
}

// fillEmptyFilters rewrites the lifecycle rules in the reply for minio-py, which cannot read an empty filter.
func (r *request) fillEmptyFilters() {
	if r.comesFrom("minio-py/") {
		r.ctx.SetBody(bytes.ReplaceAll(r.ctx.Response.Body(), []byte("<Filter></Filter>"), []byte("<Filter><Prefix></Prefix></Filter>")))
	}
}

// getBucketPolicy shows minio-go a policy from MinIO in the form that `mc anonymous set` can change.
func (r *request) getBucketPolicy() error {
	if err := bucketPolicy.get(r); err != nil || !r.comesFrom("minio-go/") {
		return err
	}
	if document, ok := miniopolicy.Editable(r.ctx.Response.Body()); ok {
		r.ctx.SetBody(document)
	}
	return nil
}
