package ec

//go:generate ../../.ci/tool msgp -io=false -tests=false -unexported

// idleQuery asks a target what Volumes.Packable returns.
type idleQuery struct {
	Bucket uint64 `msg:"bucket"`
	Idle   int64  `msg:"idle"` // nanoseconds
}

type idleVolumes struct {
	Bytes int64 `msg:"bytes"`
}
