package ais

import "strconv"

// Usage is what a bucket, or a part of it, holds. Sizes are those that clients sent, before replication, erasure coding and
// encryption.
type Usage struct {
	Objects       int64 // keys whose newest version is not a delete marker
	Versions      int64 // object versions, the current ones included
	DeleteMarkers int64
	Bytes         int64 // of all versions
	UploadBytes   int64 // of the parts of open multipart uploads
	ReleasedBytes int64 // the part of Bytes that is only in the archive
}

// Add adds other to u.
func (u *Usage) Add(other Usage) {
	u.Objects += other.Objects
	u.Versions += other.Versions
	u.DeleteMarkers += other.DeleteMarkers
	u.Bytes += other.Bytes
	u.UploadBytes += other.UploadBytes
	u.ReleasedBytes += other.ReleasedBytes
}

// The bucket properties that hold a Quota, as decimal numbers.
const (
	PropertyQuotaBytes   = "quota_bytes"
	PropertyQuotaObjects = "quota_objects"
)

// NounQuota marks an error of kind Exhausted as a write that a bucket's quota refused.
const NounQuota Noun = "quota"

// NounSpace marks an error of kind Exhausted as a lack of disk space.
const NounSpace Noun = "space"

// Quota limits the usage of a bucket. A limit of 0 is no limit.
type Quota struct {
	Bytes   int64 // limits Usage.Bytes plus Usage.UploadBytes
	Objects int64 // limits Usage.Objects
}

// Quota returns the bucket's limits.
func (b *Bucket) Quota() Quota {
	limit := func(property string) int64 {
		text, ok := b.Properties[property]
		if !ok {
			return 0
		}
		n, _ := strconv.ParseInt(text, 10, 64) // it was validated when it was set
		return n
	}
	return Quota{Bytes: limit(PropertyQuotaBytes), Objects: limit(PropertyQuotaObjects)}
}

// Reached reports whether u is at or above one of the limits.
func (q Quota) Reached(u Usage) bool {
	return q.Bytes > 0 && u.Bytes+u.UploadBytes >= q.Bytes || q.Objects > 0 && u.Objects >= q.Objects
}

// BucketUsage is the usage of a whole bucket.
type BucketUsage struct {
	Usage
	// Approximate is set if some slot was not counted by its home from an in-sync copy.
	Approximate bool
	// Incomplete is set, along with Approximate, if some data could not be counted at all.
	Incomplete bool
}
