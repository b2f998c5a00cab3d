package removebucket

//go:generate ../../.ci/tool msgp -io=false -tests=false -unexported

// order asks a target to work on the next page of its part of a bucket, and after the last page on its uploads.
type order struct {
	Job      string   `msg:"job"`
	Token    uint64   `msg:"token"`
	Index    uint64   `msg:"index"` // of the runner's control state
	Map      uint64   `msg:"map"`
	Deleting bool     `msg:"deleting"` // otherwise the target only authorizes
	After    position `msg:"after"`
}

// position is the last version that a target has done. It is zero at the start.
type position struct {
	Key     string   `msg:"key"`
	Version [16]byte `msg:"version"`
}

// result is what an order has done.
type result struct {
	More    bool     `msg:"more"`
	Next    position `msg:"next"`
	Objects int64    `msg:"objects"` // deleted versions and aborted uploads
	Bytes   int64    `msg:"bytes"`
	Uploads int64    `msg:"uploads"` // the aborted ones alone
}
