package observe

import (
	"encoding/json"
	"time"
)

//go:generate ../../.ci/tool msgp -io=false -tests=false -unexported
//msgp:replace json.RawMessage with:[]byte
//msgp:timezone utc

// counters are a node's request totals since it started.
type counters struct {
	Started       time.Time `msg:"started"`
	UptimeSeconds float64   `msg:"uptime"`
	Requests      uint64    `msg:"requests"`
	ClientErrors  uint64    `msg:"client_errors"`
	ServerErrors  uint64    `msg:"server_errors"`
	ReceivedBytes uint64    `msg:"received"`
	SentBytes     uint64    `msg:"sent"`
	Seconds       float64   `msg:"seconds"`
	Latency       []latency `msg:"latency"`
}

// latency converts to api.LatencyBucket.
type latency struct {
	UpToSeconds float64 `msg:"up_to"`
	Requests    uint64  `msg:"requests"`
}

// logQuery converts from api.LogQuery.
type logQuery struct {
	Log      string `msg:"log"`
	Severity string `msg:"severity"`
	Limit    int    `msg:"limit"`
	Cursor   string `msg:"cursor"`
}

// logPage is consecutive entries of one log, oldest first.
type logPage struct {
	Entries []logEntry `msg:"entries"`
	Cursor  string     `msg:"cursor"`
	More    bool       `msg:"more"`
	Missed  bool       `msg:"missed"`
}

// logEntry converts to api.LogEntry.
type logEntry struct {
	Time     time.Time         `msg:"time"`
	Severity string            `msg:"severity"`
	Message  string            `msg:"message,omitempty"`
	Fields   map[string]string `msg:"fields,omitempty"`
	Record   json.RawMessage   `msg:"record,omitempty"`
}

// nodeRuntime converts to api.NodeRuntime.
type nodeRuntime struct {
	Metrics    string `msg:"metrics"`
	Goroutines string `msg:"goroutines"`
}
