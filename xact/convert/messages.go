package convert

//go:generate ../../.ci/tool msgp -io=false -tests=false -unexported

// order asks a target for one turn of work. An order without work only confirms the control index.
type order struct {
	Job     string `msg:"job"`
	Token   uint64 `msg:"token"`
	Index   uint64 `msg:"index"`
	Bucket  uint64 `msg:"bucket"`
	Rewrite []byte `msg:"rewrite,omitempty"` // an ais.SlotSet
	Unpack  bool   `msg:"unpack,omitempty"`
}

type result struct {
	Done    []byte `msg:"done,omitempty"` // the slots that are rewritten
	More    bool   `msg:"more,omitempty"` // something was unpacked, and more may be left
	Objects int64  `msg:"objects"`
	Bytes   int64  `msg:"bytes"`
	Error   string `msg:"error,omitempty"` // of a part of the work
}
