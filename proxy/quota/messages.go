package quota

//go:generate ../../.ci/tool msgp -io=false -tests=false -unexported

// query is a target.UsageQuery.
type query struct {
	Map     uint64   `msg:"map"`
	Copies  int      `msg:"copies"`
	Buckets []uint64 `msg:"buckets"`
	Source  uint8    `msg:"source"`
	Slots   []byte   `msg:"slots"`
}

// share is a target.UsageShare.
type share struct {
	Buckets []counts `msg:"buckets"`
	Missing []byte   `msg:"missing"`
}

// counts is an ais.BucketUsage.
type counts struct {
	Objects       int64 `msg:"o,omitempty"`
	Versions      int64 `msg:"v,omitempty"`
	DeleteMarkers int64 `msg:"m,omitempty"`
	Bytes         int64 `msg:"b,omitempty"`
	UploadBytes   int64 `msg:"u,omitempty"`
	ReleasedBytes int64 `msg:"r,omitempty"`
	SavedBytes    int64 `msg:"s,omitempty"`
	Incomplete    bool  `msg:"i,omitempty"`
}

// sumQuery asks for the sum over buckets, from a measurement that has not begun yet.
type sumQuery struct {
	Index   uint64   `msg:"index"` // of the caller's control state
	Buckets []uint64 `msg:"buckets"`
}

// sumReply is an ais.BucketUsage.
type sumReply struct {
	Counts      counts `msg:"counts"`
	Approximate bool   `msg:"approximate"`
}
