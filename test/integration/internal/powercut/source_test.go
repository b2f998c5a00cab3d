package powercut

import (
	"bytes"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/minio/minio-go/v7"

	"github.com/ais/ais/test/miniotest"
)

// source is a real MinIO with seeded content.
type source struct {
	*miniotest.Server
	t      *testing.T
	random *rand.Rand
}

func startSource(s *server) *source {
	return &source{Server: miniotest.StartWith(s.t, miniotest.Options{NoKMS: true}), t: s.t, random: s.random}
}

// The sizes at which MinIO keeps a version in its metadata file, in a file of its own, and in two parts.
const (
	inline   = 2 * kib
	oneFile  = 200 * kib
	twoParts = 5*mib + kib
)

func (s *source) put(bucket, key string, size float64) {
	s.t.Helper()
	content := draw(s.random, size, size*1.1)
	_, err := s.Client.PutObject(s.t.Context(), bucket, key, bytes.NewReader(content), int64(len(content)),
		minio.PutObjectOptions{PartSize: 5 * mib, DisableContentSha256: true})
	must(s.t, err)
}

// delete deletes a version, or adds a delete marker for "".
func (s *source) delete(bucket, key, version string) {
	s.t.Helper()
	must(s.t, s.Client.RemoveObject(s.t.Context(), bucket, key, minio.RemoveObjectOptions{VersionID: version}))
}

func versions(t *testing.T, client *minio.Client, bucket string) (all []minio.ObjectInfo) {
	t.Helper()
	for o := range client.ListObjectsIter(t.Context(), bucket, minio.ListObjectsOptions{Recursive: true, WithVersions: true}) {
		must(t, o.Err)
		all = append(all, o)
	}
	return all
}

// history has a line for each version and delete marker of some buckets, in their order, with the content.
func history(t *testing.T, client *minio.Client, buckets ...string) (lines []string) {
	t.Helper()
	for _, bucket := range buckets {
		for _, o := range versions(t, client, bucket) {
			line := fmt.Sprintf("%s/%s at %d", bucket, o.Key, o.LastModified.UnixMilli())
			if !o.IsDeleteMarker {
				content, err := read(t.Context(), minio.Core{Client: client}, bucket, o.Key, o.VersionID)
				must(t, err)
				line += fmt.Sprintf(": %s, ETag %s", content, o.ETag)
			}
			lines = append(lines, line)
		}
	}
	return lines
}

func (s *server) wantHistory(want []string, buckets ...string) {
	s.t.Helper()
	got := history(s.t, s.s3.Client, buckets...)
	if !slices.Equal(got, want) {
		s.t.Fatalf("got %d versions, and the source has %d:\n%s\nwant\n%s", len(got), len(want), strings.Join(got, "\n"), strings.Join(want, "\n"))
	}
}
