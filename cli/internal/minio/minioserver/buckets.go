//go:build linux

package minioserver

import (
	"encoding/json"
	"slices"
	"strings"

	"github.com/ais/ais"
	"github.com/ais/ais/ais/provision"
	"github.com/ais/ais/internal/notify"
	"github.com/ais/ais/internal/policy"
)

// readBuckets translates MINIO_DEFAULT_BUCKETS, a list of NAME or NAME:ACCESS. MinIO's own image ignores the variable,
// so files that work there have entries that are wrong. Those do not stop the server.
func (s *Server) readBuckets() error {
	separator := func(r rune) bool { return strings.ContainsRune(",; \t\n", r) }
	for entry := range strings.FieldsFuncSeq(s.env.take("MINIO_DEFAULT_BUCKETS"), separator) {
		name, access, _ := strings.Cut(entry, ":")
		if !isBucketName(name) {
			s.Ignored = append(s.Ignored, entry+" in MINIO_DEFAULT_BUCKETS, which is not a bucket name")
			continue
		}
		if !slices.Contains([]string{"", "none", "private", "download", "upload", "public"}, access) {
			s.Ignored = append(s.Ignored, entry+" in MINIO_DEFAULT_BUCKETS, whose access is not none, download, upload or public")
			continue
		}
		document, err := anonymousPolicy(name, access)
		if err != nil {
			return err
		}
		s.Plan.Buckets = append(s.Plan.Buckets, provision.Bucket{Name: name, Policy: document})
	}
	return nil
}

func isBucketName(name string) bool { return name != notify.Bucket && ais.CheckBucketName(name) == nil }

// anonymousPolicy returns the bucket policy that 'mc anonymous set ACCESS' would give a bucket, or "" for none.
func anonymousPolicy(bucket, access string) (string, error) {
	if !slices.Contains([]string{"download", "upload", "public"}, access) {
		return "", nil
	}
	onBucket := []string{"s3:GetBucketLocation"}
	var onObjects []string
	if access != "upload" {
		onBucket = append(onBucket, "s3:ListBucket")
		onObjects = append(onObjects, "s3:GetObject")
	}
	if access != "download" {
		onBucket = append(onBucket, "s3:ListBucketMultipartUploads")
		onObjects = append(onObjects, "s3:AbortMultipartUpload", "s3:DeleteObject", "s3:ListMultipartUploadParts", "s3:PutObject")
	}
	allow := func(actions []string, resource string) map[string]any {
		return map[string]any{"Effect": "Allow", "Principal": map[string]any{"AWS": []string{"*"}}, "Action": actions,
			"Resource": []string{policy.ResourcePrefix + resource}}
	}
	document, err := json.Marshal(map[string]any{"Version": "2012-10-17", "Statement": []any{allow(onBucket, bucket), allow(onObjects, bucket+"/*")}})
	return string(document), err
}
