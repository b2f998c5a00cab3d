package top

import "time"

//go:generate ../../../.ci/tool msgp -io=false -tests=false
//msgp:timezone utc

// Summary is what one node has seen in the last minute.
type Summary struct {
	Seconds  float64   `msg:"seconds"` // that it covers
	Total    Counts    `msg:"total"`
	Users    []Row     `msg:"users"`
	Buckets  []Row     `msg:"buckets"`
	Clients  []Row     `msg:"clients"`
	Peers    []Row     `msg:"peers"` // forwarded requests by node, without the time of their clients
	Slowest  []Request `msg:"slowest"`
	Failures []Failure `msg:"failures"`
	Disks    []Row     `msg:"disks"` // I/O operations by path; the Tally leaves it empty
}

// Row is the requests of one name.
type Row struct {
	Name   string `msg:"name"`
	Counts Counts `msg:"counts"`
}

// Counts adds up requests.
type Counts struct {
	Requests      int64         `msg:"requests"`
	Errors        int64         `msg:"errors"`
	ReceivedBytes int64         `msg:"received"`
	SentBytes     int64         `msg:"sent"`
	Time          time.Duration `msg:"time"`
}

// Request is one slow request. It converts to api.SlowRequest.
type Request struct {
	Time      time.Time `msg:"time"`
	Node      string    `msg:"node"`
	RequestID string    `msg:"id"`
	Operation string    `msg:"operation"`
	User      string    `msg:"user"`
	Client    string    `msg:"client"`
	Bucket    string    `msg:"bucket"`
	Status    int       `msg:"status"`
	Bytes     int64     `msg:"bytes"`
	Seconds   float64   `msg:"seconds"`
	WaitedFor string    `msg:"waited_for"`
}

// Failure counts the requests to one node that have failed for one fault of the cluster. It converts to api.FailureCause.
type Failure struct {
	Node     string `msg:"node"`
	Cause    string `msg:"cause"`
	Requests int64  `msg:"requests"`
	Example  string `msg:"example"`
}
