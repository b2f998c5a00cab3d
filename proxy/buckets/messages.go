package buckets

//go:generate ../../.ci/tool msgp -io=false -tests=false -unexported

// drainRequest asks a target to wait for the writes of a bucket.
type drainRequest struct {
	Bucket uint64 `msg:"bucket"`
	Index  uint64 `msg:"index"` // of the caller's control state, which the target applies first
}
