package archive

//go:generate ../../.ci/tool msgp -io=false -tests=false -unexported

// applied is the index up to which a node has applied the control state.
type applied struct {
	Index uint64 `msg:"index"`
}
