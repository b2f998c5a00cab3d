package client

// Usage is what a bucket holds. Sizes are those that clients sent, before replication and erasure coding.
type Usage struct {
	Bucket        string `json:"bucket"`
	Objects       int64  `json:"objects"`  // keys whose newest version is not a delete marker
	Versions      int64  `json:"versions"` // object versions, the current ones included
	DeleteMarkers int64  `json:"delete_markers"`
	Bytes         int64  `json:"bytes"`                    // of all versions
	UploadBytes   int64  `json:"upload_bytes"`             // of the parts of open multipart uploads
	ReleasedBytes int64  `json:"released_bytes,omitempty"` // the part of Bytes that is only in the archive
	SavedBytes    int64  `json:"saved_bytes,omitempty"`    // the part of Bytes that compression saves
	// Approximate is set while a target does not answer, or a home is still being backfilled.
	Approximate  bool  `json:"approximate"`
	QuotaBytes   int64 `json:"quota_bytes,omitempty"`
	QuotaObjects int64 `json:"quota_objects,omitempty"`
	OverQuota    bool  `json:"over_quota,omitempty"` // the bucket is at or above a limit
	// Retains is set if the bucket has undo or snapshots. No counter has the space that they keep; see Retained.
	Retains bool `json:"retains,omitempty"`
}
