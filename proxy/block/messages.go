package block

//go:generate ../../.ci/tool msgp -io=false -tests=false -unexported

// statusRequest asks a node about a device that it owns.
type statusRequest struct {
	Device   uint64 `msg:"device"`
	Index    uint64 `msg:"index"` // the node first applies the control state up to here
	Sessions bool   `msg:"sessions"`
}

type status struct {
	Serving  bool      `msg:"serving"`
	Sessions []session `msg:"sessions"`
}

type session struct {
	Target    string `msg:"target"`
	Initiator string `msg:"initiator"`
	Remote    string `msg:"remote"`
	Since     int64  `msg:"since"` // Unix milliseconds
}
