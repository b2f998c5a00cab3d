package clustertime

//go:generate ../../.ci/tool msgp -io=false -tests=false -unexported

// told is a reading on the wire, in Unix microseconds.
type told struct {
	Wall   int64 `msg:"wall"`
	Agreed int64 `msg:"agreed"` // 0 if the node has seen no agreement
}
