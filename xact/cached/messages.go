package cached

//go:generate ../../.ci/tool msgp -io=false -tests=false -unexported

type samplesQuery struct {
	Bucket uint64 `msg:"bucket"`
	Job    string `msg:"job,omitempty"` // the id of the job that will evict by the ranks
}

// sampled describes the copies of which one target is the home.
type sampled struct {
	Samples []sample `msg:"samples"`
}

// sample is a copy that stands for some bytes of copies: its own, or more in a large bucket.
type sample struct {
	Rank  int64 `msg:"filled"`
	Bytes int64 `msg:"bytes"`
}

type readsQuery struct {
	Bucket uint64 `msg:"bucket"`
}

// reads is what one target has counted.
type reads struct {
	Keys  []keyReads `msg:"keys"`  // of which the asking target is the home
	Total float64    `msg:"total"` // of all keys
}

//msgp:tuple keyReads

type keyReads struct {
	Key   uint64
	Reads float64
}
