package convert

//go:generate ../../.ci/tool msgp -io=false -tests=false -unexported

// order asks a target for one turn of work. An order without work only confirms the control index.
type order struct {
	Job     string `msg:"job"`
	Token   uint64 `msg:"token"`
	Index   uint64 `msg:"index"`
	Bucket  uint64 `msg:"bucket"`
	Rewrite []byte `msg:"rewrite,omitempty"` // an ais.SlotSet
	Unpack  bool   `msg:"unpack,omitempty"`  // copy records out of one shard; it needs no other node
	Replace bool   `msg:"replace,omitempty"` // replace the sets that the target is responsible for
}

type result struct {
	Done    []byte `msg:"done,omitempty"` // the slots that are rewritten
	More    bool   `msg:"more,omitempty"` // sets or shards may be left
	Objects int64  `msg:"objects"`
	Bytes   int64  `msg:"bytes"`
	Error   string `msg:"error,omitempty"`   // of a part of the work
	Full    bool   `msg:"full,omitempty"`    // the error is a lack of space
	Blocked bool   `msg:"blocked,omitempty"` // the error is pack.ErrCannotFree
}

// codedQuery asks a target how much of a bucket is in coded sets. Data and Parity are those of the policy.
type codedQuery struct {
	Bucket uint64 `msg:"bucket"`
	Data   int    `msg:"data"`
	Parity int    `msg:"parity"`
}

// codedBytes is the size of the live records in coded sets.
type codedBytes struct {
	Current  int64 `msg:"current"`  // in sets that match the policy
	Outdated int64 `msg:"outdated"` // in the others
}
