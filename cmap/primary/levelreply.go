package primary

//go:generate ../../.ci/tool msgp -io=false -tests=false -unexported

// levelReply has the highest command level that a node supports.
type levelReply struct {
	Level uint32 `msg:"level"`
}
