package observe

//go:generate ../../.ci/tool msgp -io=false -tests=false -unexported

// historyQuery selects the intervals that ended after a time.
type historyQuery struct {
	AfterUnix int64 `msg:"after"`
}

// history is intervals of one node, oldest first.
type history struct {
	Intervals []interval `msg:"intervals"`
}

// interval counts the requests that finished between two readings of a node's counters.
type interval struct {
	EndUnix       int64    `msg:"end"`
	Seconds       float64  `msg:"seconds"`
	Requests      uint64   `msg:"requests"`
	ServerErrors  uint64   `msg:"server_errors"`
	ReceivedBytes uint64   `msg:"received"`
	SentBytes     uint64   `msg:"sent"`
	Latency       []uint64 `msg:"latency"` // by httpserver.LatencyBound
}
