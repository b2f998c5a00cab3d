package client

// BatchEntriesMax is the most entries of one batch.
const BatchEntriesMax = 10_000

// BatchRequest asks for one tar stream with a file for each entry, in order.
type BatchRequest struct {
	Entries []BatchEntry `json:"entries"`
	// AllowMissing turns a missing object or member into an empty file whose name begins with "__404__/".
	AllowMissing bool `json:"allow_missing,omitempty"`
}

// BatchEntry names an object, or a member of it, or a range of either. Its file is named BUCKET/KEY or BUCKET/KEY/MEMBER.
type BatchEntry struct {
	Bucket string `json:"bucket"`
	Key    string `json:"key"`
	Member string `json:"member,omitempty"`
	Offset int64  `json:"offset,omitempty"`
	Length int64  `json:"length,omitempty"` // 0, or more than there is, reads to the end
}
