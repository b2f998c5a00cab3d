package s3

import (
	"bytes"
	"fmt"
	"strings"
	"testing"

	"github.com/aws/aws-sdk-go-v2/aws"
	awss3 "github.com/aws/aws-sdk-go-v2/service/s3"
	"github.com/aws/aws-sdk-go-v2/service/s3/types"

	"github.com/ais/ais"
)

func TestObjectAttributes(t *testing.T) {
	w := newWorld(t)
	w.bucket("bucket")
	w.expect(200, "", "PUT", "/bucket/small", "12345", "X-Amz-Checksum-Crc32", "y/U6HA==")
	w.expect(400, "InvalidRequest", "GET", "/bucket/small?attributes", "")
	w.expect(400, "InvalidArgument", "GET", "/bucket/none?attributes", "", "X-Amz-Object-Attributes", "ETag,Colour")
	w.expect(404, "NoSuchKey", "GET", "/bucket/none?attributes", "", "X-Amz-Object-Attributes", "ETag")
	w.expect(400, "InvalidArgument", "GET", "/bucket/small?attributes", "", "X-Amz-Object-Attributes", "ObjectParts", "X-Amz-Max-Parts", "-1")

	all := types.ObjectAttributes("").Values()
	got, err := w.client.GetObjectAttributes(t.Context(), &awss3.GetObjectAttributesInput{Bucket: aws.String("bucket"), Key: aws.String("small"), ObjectAttributes: all})
	if err != nil {
		t.Fatal(err)
	}
	if aws.ToString(got.ETag) != "827ccb0eea8a706c4c34a16891f84e7b" || aws.ToInt64(got.ObjectSize) != 5 || got.StorageClass != types.StorageClassStandard ||
		got.ObjectParts != nil || got.LastModified == nil || got.Checksum == nil || got.Checksum.ChecksumType != types.ChecksumTypeFullObject {
		t.Errorf("attributes: got %+v", got)
	}
	if got := w.do("GET", "/bucket/small?attributes", "", "X-Amz-Object-Attributes", "ObjectSize"); strings.Contains(got.body, "ETag") || !strings.Contains(got.body, "<ObjectSize>5<") {
		t.Errorf("the size alone: got %s", got.body)
	}

	u, err := w.client.CreateMultipartUpload(t.Context(), &awss3.CreateMultipartUploadInput{Bucket: aws.String("bucket"), Key: aws.String("big"), ChecksumAlgorithm: types.ChecksumAlgorithmSha256})
	if err != nil {
		t.Fatal(err)
	}
	var parts []types.CompletedPart
	for i, size := range []int{ais.PartMin, ais.PartMin, 3} {
		n := aws.Int32(int32(10 * (i + 1)))
		p, err := w.client.UploadPart(t.Context(), &awss3.UploadPartInput{Bucket: u.Bucket, Key: u.Key, UploadId: u.UploadId, PartNumber: n,
			Body: bytes.NewReader(make([]byte, size)), ChecksumAlgorithm: types.ChecksumAlgorithmSha256})
		if err != nil {
			t.Fatal(err)
		}
		parts = append(parts, types.CompletedPart{PartNumber: n, ETag: p.ETag, ChecksumSHA256: p.ChecksumSHA256})
	}
	made, err := w.client.CompleteMultipartUpload(t.Context(), &awss3.CompleteMultipartUploadInput{Bucket: u.Bucket, Key: u.Key, UploadId: u.UploadId,
		MultipartUpload: &types.CompletedMultipartUpload{Parts: parts}})
	if err != nil {
		t.Fatal(err)
	}
	// Tags change the record of the object, not its parts.
	w.expect(200, "", "PUT", "/bucket/big?tagging", tagSet("a", "b"))
	var pages []string
	in := &awss3.GetObjectAttributesInput{Bucket: u.Bucket, Key: u.Key, ObjectAttributes: all, MaxParts: aws.Int32(2)}
	for {
		got, err := w.client.GetObjectAttributes(t.Context(), in)
		if err != nil {
			t.Fatal(err)
		}
		if aws.ToString(got.Checksum.ChecksumSHA256)+"-3" != aws.ToString(made.ChecksumSHA256) || got.Checksum.ChecksumType != types.ChecksumTypeComposite {
			t.Errorf("checksum: got %+v, want %s", got.Checksum, aws.ToString(made.ChecksumSHA256))
		}
		page := fmt.Sprint(aws.ToInt32(got.ObjectParts.TotalPartsCount), ":")
		for _, p := range got.ObjectParts.Parts {
			page += fmt.Sprint(" ", aws.ToInt32(p.PartNumber), "/", aws.ToInt64(p.Size))
			if want := parts[aws.ToInt32(p.PartNumber)/10-1].ChecksumSHA256; aws.ToString(p.ChecksumSHA256) != aws.ToString(want) {
				t.Errorf("part %d: got checksum %s, want %s", aws.ToInt32(p.PartNumber), aws.ToString(p.ChecksumSHA256), aws.ToString(want))
			}
		}
		pages = append(pages, page)
		if in.PartNumberMarker = got.ObjectParts.NextPartNumberMarker; !aws.ToBool(got.ObjectParts.IsTruncated) {
			break
		}
	}
	part, err := w.client.HeadObject(t.Context(), &awss3.HeadObjectInput{Bucket: u.Bucket, Key: u.Key, PartNumber: aws.Int32(20), ChecksumMode: types.ChecksumModeEnabled})
	if err != nil || aws.ToString(part.ChecksumSHA256) != aws.ToString(parts[1].ChecksumSHA256) {
		t.Errorf("reading a part: got checksum %s, %v, want its own, %s", aws.ToString(part.ChecksumSHA256), err, aws.ToString(parts[1].ChecksumSHA256))
	}
	if got := strings.Join(pages, "|"); got != "3: 10/5242880 20/5242880|3: 30/3" {
		t.Errorf("parts: got %q", got)
	}
}
