package cache

//go:generate ../../.ci/tool msgp -io=false -tests=false -unexported

// The actions of an order.
const (
	actionPresent      = "present"
	actionRefresh      = "refresh"
	actionFetch        = "fetch"
	actionReview       = "review"
	actionReviewListed = "review-listed"
)

// order asks the home of a key for one action.
type order struct {
	Action   string   `msg:"action"`
	Bucket   uint64   `msg:"bucket"`
	Revision uint64   `msg:"revision"`
	Key      string   `msg:"key"`
	Listed   []listed `msg:"listed,omitempty"` // Key is the first of them
}

// listed is an object as a listing of the remote has it.
type listed struct {
	Key      string `msg:"key"`
	ETag     string `msg:"etag"`
	Size     int64  `msg:"size"`
	Modified int64  `msg:"modified"` // in Unix seconds, as a HEAD has it
}

type result struct {
	Present bool  `msg:"present,omitempty"`
	Bytes   int64 `msg:"bytes,omitempty"` // that a fetch has stored
}

type figuresQuery struct {
	Bucket uint64 `msg:"bucket"`
}

// figures is ais.CacheFigures between nodes.
type figures struct {
	Hits         int64 `msg:"hits"`
	Misses       int64 `msg:"misses"`
	HitBytes     int64 `msg:"hit_bytes"`
	MissBytes    int64 `msg:"miss_bytes"`
	FetchedBytes int64 `msg:"fetched_bytes"`
	WrittenBytes int64 `msg:"written_bytes"`
	EvictedBytes int64 `msg:"evicted_bytes"`
	Errors       int64 `msg:"errors"`
}
