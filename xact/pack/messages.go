package pack

//go:generate ../../.ci/tool msgp -io=false -tests=false -unexported

// encodeOrder asks a node to compute and store a set that its home has planned.
type encodeOrder struct {
	Job   string `msg:"job"`
	Token uint64 `msg:"token"`
	Home  uint64 `msg:"home"`
	Set   uint64 `msg:"set"`
	Size  int64  `msg:"size"` // bytes of each data shard
}
