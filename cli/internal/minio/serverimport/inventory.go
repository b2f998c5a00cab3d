package serverimport

import (
	"fmt"
	"time"

	"github.com/ais/ais/cli/internal/minio/minioiam"
)

// Inventory describes a source, apart from its objects.
type Inventory struct {
	// MinIO says that the source is MinIO. The policies of other stores mean something else, and are not translated.
	MinIO   bool
	Buckets []Bucket
	// Others names the buckets of the source that were not asked for.
	Others []string
	// Listing is how long it took to read the source.
	Listing time.Duration
	// IAM is nil if it cannot be read. Set its Root, or root's service accounts are left out.
	IAM *minioiam.Export
	// ConfigRead says that the reader has seen the server's configuration, and Notes name what of it is lost.
	ConfigRead bool
	// Notes name what the reader could not read, or knows will not carry over.
	Notes []Note
}

// Bucket is a bucket of the source.
type Bucket struct {
	Name            string
	Versions, Bytes int64 // without delete markers
	Markers         int64
	// Settings are the documents as MinIO stores and returns them. One that is not set is absent or empty.
	Settings map[Setting][]byte
	// Unreadable says why a setting could not be read. The local bucket keeps what it has of such a setting, except its policy.
	Unreadable map[Setting]string
}

// Setting names a document of a bucket by its S3 subresource.
type Setting string

// The settings. Policy and Quota are JSON, and the others XML.
const (
	Policy       Setting = "policy"
	Lifecycle    Setting = "lifecycle"
	Tagging      Setting = "tagging"
	Versioning   Setting = "versioning"
	ObjectLock   Setting = "object-lock"
	Encryption   Setting = "encryption"
	Notification Setting = "notification"
	CORS         Setting = "cors"
	Replication  Setting = "replication"
	Website      Setting = "website"
	Quota        Setting = "quota"
)

// Note names something that does not carry over, or only in part. Its Kind is server, bucket, object, policy, group, user or key.
type Note = minioiam.Note

type notes []Note

func (n *notes) add(kind, name, format string, args ...any) {
	*n = append(*n, Note{Kind: kind, Name: name, Reason: fmt.Sprintf(format, args...)})
}
