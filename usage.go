package ais

// Usage is what a bucket, or a part of it, holds. Sizes are those that clients sent, before replication, erasure coding and
// encryption.
type Usage struct {
	Objects       int64 // keys whose newest version is not a delete marker
	Versions      int64 // object versions, the current ones included
	DeleteMarkers int64
	Bytes         int64 // of all versions
	UploadBytes   int64 // of the parts of open multipart uploads
}

// Add adds other to u.
func (u *Usage) Add(other Usage) {
	u.Objects += other.Objects
	u.Versions += other.Versions
	u.DeleteMarkers += other.DeleteMarkers
	u.Bytes += other.Bytes
	u.UploadBytes += other.UploadBytes
}
