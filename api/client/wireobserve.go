package client

import (
	"encoding/json"
	"time"
)

// Performance is the request counters of all nodes. Rates are the differences between two samples.
type Performance struct {
	Nodes []NodeCounters `json:"nodes"`
}

// NodeCounters counts the requests that clients have sent to one node since it started. A request counts when it has
// finished. Health checks, redirects, event streams and requests for counters or logs are left out.
type NodeCounters struct {
	Node  string `json:"node"`
	Error string `json:"error,omitempty"` // why the node gave no counters

	Started       time.Time `json:"started,omitzero"` // changes when the counters are reset
	UptimeSeconds float64   `json:"uptime_seconds"`

	Requests       uint64          `json:"requests"`
	ClientErrors   uint64          `json:"client_errors"` // status 4xx
	ServerErrors   uint64          `json:"server_errors"` // status 5xx
	ReceivedBytes  uint64          `json:"received_bytes"`
	SentBytes      uint64          `json:"sent_bytes"`
	LatencySeconds float64         `json:"latency_seconds"` // sum over all requests
	Latency        []LatencyBucket `json:"latency,omitempty"`
}

// LatencyBucket counts the requests that took longer than the bound of the bucket before it, and at most its own. The
// last bucket also counts all slower ones.
type LatencyBucket struct {
	UpToSeconds float64 `json:"up_to_seconds"`
	Requests    uint64  `json:"requests"`
}

// The logs of a node.
const (
	LogNode     = "node"     // messages of the server
	LogAudit    = "audit"    // administrative requests
	LogRequests = "requests" // all other requests, while audit_log.requests is on
)

// LogLimitMax is the largest LogQuery.Limit.
const LogLimitMax = 1000

// LogQuery selects log entries.
type LogQuery struct {
	Log      string `json:"log"`      // "": LogNode
	Severity string `json:"severity"` // the lowest to return: "debug" (also ""), "info", "warn" or "error"
	Limit    int    `json:"limit"`    // 0: LogLimitMax
	Cursor   string `json:"cursor"`   // of an earlier page; "": the most recent entries
}

// LogPage is consecutive entries of one log, oldest first.
type LogPage struct {
	Entries []LogEntry `json:"entries"`
	Cursor  string     `json:"cursor"`           // continues after this page
	More    bool       `json:"more,omitempty"`   // the log already has entries after Cursor
	Missed  bool       `json:"missed,omitempty"` // entries after the given cursor are no longer available
}

// LogEntry has a message if it is of LogNode, and a record otherwise.
type LogEntry struct {
	Time     time.Time         `json:"time"`
	Severity string            `json:"severity"`
	Message  string            `json:"message,omitempty"`
	Fields   map[string]string `json:"fields,omitempty"`
	Record   json.RawMessage   `json:"record,omitempty"` // a line of the audit log
}
