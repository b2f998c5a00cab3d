package client

import "time"

// Top ranks what the cluster has done in the last minute. It counts the same requests as NodeCounters.
type Top struct {
	Seconds  float64        `json:"seconds"` // that it covers
	Total    Load           `json:"total"`
	Users    []Load         `json:"users"` // busiest first, as are buckets and clients
	Buckets  []Load         `json:"buckets"`
	Clients  []Load         `json:"clients"`
	Requests []SlowRequest  `json:"requests"` // slowest first, as are disks and links
	Disks    []Load         `json:"disks"`    // the I/O operations of Node on the mountpath Name
	Links    []Load         `json:"links"`    // the requests that Node has forwarded to the node Name
	Failures []FailureCause `json:"failures"` // most common first
	Missing  []string       `json:"missing"`  // the nodes that gave no figures
}

// Load adds up the requests of one user, bucket, client, disk or link.
type Load struct {
	Name          string  `json:"name"`
	Node          string  `json:"node,omitempty"`
	Requests      int64   `json:"requests"`
	Errors        int64   `json:"errors"` // of a disk or link, only the cluster's faults
	ReceivedBytes int64   `json:"received_bytes"`
	SentBytes     int64   `json:"sent_bytes"`
	MeanSeconds   float64 `json:"mean_seconds"`
}

// SlowRequest is one of the requests that took longest.
type SlowRequest struct {
	Time      time.Time `json:"time"`
	Node      string    `json:"node"` // that the client connected to
	RequestID string    `json:"request_id"`
	Operation string    `json:"operation"`
	User      string    `json:"user"`
	Client    string    `json:"client"`
	Bucket    string    `json:"bucket"`
	Status    int       `json:"status"`
	Bytes     int64     `json:"bytes"`
	Seconds   float64   `json:"seconds"`
	WaitedFor string    `json:"waited_for"`
}

// FailureCause counts the requests to one node that have failed for one fault of the cluster.
type FailureCause struct {
	Node     string `json:"node"`
	Cause    string `json:"cause"`
	Requests int64  `json:"requests"`
	Example  string `json:"example,omitempty"` // one of their errors
}

// NodeRuntime is the state of a node's process, for a bug report.
type NodeRuntime struct {
	Metrics    string `json:"metrics"`    // in the text format of Prometheus
	Goroutines string `json:"goroutines"` // their stacks, without arguments
}
