package integration

import (
	"bytes"
	"io"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/aws/aws-sdk-go-v2/aws"
	"github.com/aws/aws-sdk-go-v2/service/s3"
	"github.com/aws/aws-sdk-go-v2/service/s3/types"
	"github.com/minio/minio-go/v7"
	"github.com/minio/minio-go/v7/pkg/tags"
)

func TestClientFeatures(t *testing.T) {
	t.Parallel()
	n := startNode(t)
	features(t, n, n)
}

// features has clients do more than carry objects: versions, locks, tags, policies, forms, CORS, checksums. One node
// is written to, the other asked: they may be the same.
func features(t *testing.T, to, from *node) {
	t.Run("boto3", func(t *testing.T) {
		requireProgram(t, "python3")
		env := []string{"AWS_ACCESS_KEY_ID=" + rootKey, "AWS_SECRET_ACCESS_KEY=" + rootSecret}
		if err := tool(t.Context(), env, "python3", "testdata/features.py", to.url(), from.url(), "boto3"); err != nil {
			t.Fatal(err)
		}
	})
	t.Run("minio-go", func(t *testing.T) { minioFeatures(t, newMinio(t, to), newMinio(t, from)) })
	t.Run("aws-sdk", func(t *testing.T) { sdkFeatures(t, newSDK(t, to.url(), nil), newSDK(t, from.url(), nil)) })
}

func minioFeatures(t *testing.T, to, from *minio.Client) {
	const bucket, key = "minio-features", "a b/ü+&?"
	ctx := t.Context()
	must := func(what string, err error) {
		t.Helper()
		if err != nil {
			t.Fatalf("%s: %v", what, err)
		}
	}
	must("make bucket", to.MakeBucket(ctx, bucket, minio.MakeBucketOptions{ObjectLocking: true}))
	days, unit, mode := uint(1), minio.Days, minio.Governance
	must("set default lock", to.SetBucketObjectLockConfig(ctx, bucket, &mode, &days, &unit))
	put, err := to.PutObject(ctx, bucket, key, strings.NewReader("one"), 3, minio.PutObjectOptions{
		UserTags: map[string]string{"kind": "gift"}, UserMetadata: map[string]string{"colour": "blue"}, SendContentMd5: true})
	must("put", err)
	held, until, err := from.GetObjectRetention(ctx, bucket, key, put.VersionID)
	if must("retention", err); *held != mode || time.Until(*until) < 23*time.Hour {
		t.Errorf("retention: got %v until %v", *held, until)
	}
	if err := from.RemoveObject(ctx, bucket, key, minio.RemoveObjectOptions{VersionID: put.VersionID}); minio.ToErrorResponse(err).Code != "AccessDenied" {
		t.Errorf("remove a locked version: got %v", err)
	}
	more, err := tags.NewTags(map[string]string{"kind": "loan"}, true)
	must("tags", err)
	must("put tags", to.PutObjectTagging(ctx, bucket, key, more, minio.PutObjectTaggingOptions{}))
	got, err := from.GetObjectTagging(ctx, bucket, key, minio.GetObjectTaggingOptions{})
	if must("get tags", err); got.ToMap()["kind"] != "loan" {
		t.Errorf("tags: got %v", got)
	}
	stat, err := from.StatObject(ctx, bucket, key, minio.StatObjectOptions{})
	if must("stat", err); stat.UserMetadata["Colour"] != "blue" || stat.UserTagCount != 1 {
		t.Errorf("stat: got %v, %d tags", stat.UserMetadata, stat.UserTagCount)
	}
	must("remove, past the lock", to.RemoveObject(ctx, bucket, key, minio.RemoveObjectOptions{VersionID: put.VersionID, GovernanceBypass: true}))
	must("remove bucket", from.RemoveBucket(ctx, bucket))
}

func sdkFeatures(t *testing.T, to, from *s3.Client) {
	bucket, key, ctx := aws.String("sdk-features"), aws.String("key"), t.Context()
	must := func(what string, err error) {
		t.Helper()
		if err != nil {
			t.Fatalf("%s: %v", what, err)
		}
	}
	_, err := to.CreateBucket(ctx, &s3.CreateBucketInput{Bucket: bucket})
	must("create bucket", err)
	for _, a := range types.ChecksumAlgorithm("").Values() {
		if !slices.Contains([]types.ChecksumAlgorithm{"CRC32", "CRC32C", "CRC64NVME", "SHA1", "SHA256"}, a) {
			continue // the SDK does not compute it
		}
		_, err := to.PutObject(ctx, &s3.PutObjectInput{Bucket: bucket, Key: key, Body: strings.NewReader("text"), ChecksumAlgorithm: a})
		must("put with "+string(a), err)
		out, err := from.GetObject(ctx, &s3.GetObjectInput{Bucket: bucket, Key: key, ChecksumMode: types.ChecksumModeEnabled})
		must("get with "+string(a), err)
		if b, err := io.ReadAll(out.Body); err != nil || string(b) != "text" {
			t.Errorf("%s: got %q, %v", a, b, err)
		}
	}
	up, err := to.CreateMultipartUpload(ctx, &s3.CreateMultipartUploadInput{Bucket: bucket, Key: key})
	must("create upload", err)
	var parts []types.CompletedPart
	for number, size := range map[int32]int{1: 5 << 20, 2: 9} {
		part, err := from.UploadPart(ctx, &s3.UploadPartInput{Bucket: bucket, Key: key, UploadId: up.UploadId, PartNumber: &number,
			Body: bytes.NewReader(make([]byte, size))})
		must("upload part", err)
		parts = append(parts, types.CompletedPart{PartNumber: aws.Int32(number), ETag: part.ETag, ChecksumCRC32: part.ChecksumCRC32})
	}
	slices.SortFunc(parts, func(a, b types.CompletedPart) int { return int(*a.PartNumber - *b.PartNumber) })
	_, err = to.CompleteMultipartUpload(ctx, &s3.CompleteMultipartUploadInput{Bucket: bucket, Key: key, UploadId: up.UploadId,
		MultipartUpload: &types.CompletedMultipartUpload{Parts: parts}})
	must("complete", err)
	about, err := from.GetObjectAttributes(ctx, &s3.GetObjectAttributesInput{Bucket: bucket, Key: key,
		ObjectAttributes: []types.ObjectAttributes{types.ObjectAttributesObjectSize, types.ObjectAttributesObjectParts}})
	if must("attributes", err); *about.ObjectSize != 5<<20+9 || *about.ObjectParts.TotalPartsCount != 2 {
		t.Errorf("attributes: got %d bytes, %+v", *about.ObjectSize, about.ObjectParts)
	}
}
