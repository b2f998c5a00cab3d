package clusterstatus

import (
	"context"
	"time"

	"github.com/ais/ais/xact/job"

	"github.com/ais/ais"
	api "github.com/ais/ais/api/client"
	"github.com/ais/ais/cmap/links"
	"github.com/ais/ais/xact"
)

// NodeReport is what a node says of itself. It travels as JSON.
type NodeReport struct {
	Started    time.Time        `json:"started"`
	Map        ais.MapVersion   `json:"map"`     // applied
	Control    ais.ControlIndex `json:"control"` // applied
	Mountpaths []api.Mountpath  `json:"mountpaths"`
	// Starting are the disks for which a start waits. They are only shown: decisions rely on Mountpaths being empty then.
	Starting []api.Mountpath `json:"starting,omitempty"`
	// Of a target: the newest map under which it is whole, 0 for none; and how it fares in the newest rebalance,
	// nil if it has nothing to do with one.
	Whole     ais.MapVersion   `json:"whole,omitempty"`
	Rebalance *RebalanceStatus `json:"rebalance,omitempty"`
	Resilver  *ResilverStatus  `json:"resilver,omitempty"` // the newest run; nil if there was none in this life
	Shards    *api.Shards      `json:"shards,omitempty"`
	// CaughtUp is the map version under which the target has nothing to backfill, or 0.
	CaughtUp *ais.MapVersion `json:"caught_up,omitempty"`
	Writing  bool            `json:"writing,omitempty"` // uploads are in progress there
	Faults   *RequestFaults  `json:"faults,omitempty"`
	// SuspectBuckets had records from beyond a restored control state. Removing SuspectFile on the node ends the report.
	SuspectBuckets []ais.BucketID `json:"suspect_buckets,omitempty"`
	SuspectFile    string         `json:"suspect_file,omitempty"`
	// Unready says why the node would hold a request for an object now.
	Unready string `json:"unready,omitempty"`
	// ClockSkew is how far the node's clock is ahead of the cluster time, or with ClockTie, of as many other clocks.
	ClockSkew time.Duration `json:"clock_skew,omitempty"`
	ClockTie  bool          `json:"clock_tie,omitempty"`
	// CopiesSecret is set if the node's directory holds the cluster secret although the configuration supplies it.
	CopiesSecret bool `json:"copies_secret,omitempty"`
	// Line is nil unless the node is an 'ais server'.
	Line *LineReport `json:"line,omitempty"`
	// Only the directory Dir of a sole node with several disks has the generated cluster secret, or the newest control state.
	UnmirroredSecret bool   `json:"unmirrored_secret,omitempty"`
	UnmirroredState  bool   `json:"unmirrored_state,omitempty"`
	Dir              string `json:"dir,omitempty"`
}

// CaughtUpWith reports whether a target has nothing to backfill under a map version.
func (r *NodeReport) CaughtUpWith(v ais.MapVersion) bool {
	if r.CaughtUp != nil {
		return *r.CaughtUp == v
	}
	return r.Map == v && (r.Whole == v || r.Rebalance != nil && !r.Rebalance.End.IsZero() && !r.Rebalance.Aborted)
}

// PrimaryReport is what the primary says of its term and of the other nodes. It travels as JSON.
type PrimaryReport struct {
	Node  ais.NodeID `json:"node"` // itself
	Term  ais.Term   `json:"term"`
	State string     `json:"state"` // of its term: "elected", "barrier", "fencing", "serving" or "stopping"
	Notes []string   `json:"notes"` // why a node is not judged: the brake, a grace, a wait after falls
	Nodes []Sighting `json:"nodes"`
	// What the scheduler of jobs has heard, and what waits for a runner.
	Runners    []RunnerReport   `json:"runners,omitempty"`
	Candidates []xact.Candidate `json:"candidates,omitempty"`
	// Waiting says why each pending job has not started, by job id.
	Waiting map[string]string `json:"waiting,omitempty"`
	// Links are those that are broken or slow.
	Links []links.Link `json:"links,omitempty"`
	// Backlogs are those of the webhooks and brokers that fail.
	Backlogs []EventBacklog `json:"backlogs,omitempty"`
}

// RunnerReport is what a runner said last.
type RunnerReport struct {
	Seen time.Time `json:"seen"`
	Beat xact.Beat `json:"beat"`
}

// Sighting is what the primary knows of a node.
type Sighting struct {
	Node  ais.NodeID    `json:"node"`
	Seen  time.Time     `json:"seen"`  // when it last renewed; zero if not in this term
	Lease time.Duration `json:"lease"` // what is left of its lease, in nanoseconds; 0 is none
	Why   string        `json:"why"`   // the reason of its state; "" is none
	// Of a node that is down or out. What does not apply, or is unknown, is zero.
	DownSince time.Time `json:"down_since,omitzero"`
	OutAt     time.Time `json:"out_at,omitzero"`     // when it is marked out, unless it returns
	ReturnsAt time.Time `json:"returns_at,omitzero"` // it runs, and is held out until then
	Aside     bool      `json:"aside,omitempty"`     // it is set aside for a broken link
}

// RebalanceStatus is one target's progress in the rebalance of a map version.
type RebalanceStatus job.Backfill

// ResilverStatus is one run in which a target moves slots among its disks.
type ResilverStatus job.Resilver

// RequestFaults counts the requests of a node's last minute, and those that have failed through the cluster's fault.
type RequestFaults struct {
	Requests int64              `json:"requests"`
	Failed   int64              `json:"failed,omitempty"`
	Ages     []int              `json:"ages,omitempty"` // of the intervals of ten seconds with a failure; 0 is the current one
	Causes   []api.FailureCause `json:"causes,omitempty"`
}

// EventBacklog is the events of a webhook or broker that fails.
type EventBacklog struct {
	Destination string    `json:"destination"`
	Waiting     int64     `json:"waiting"`
	Since       time.Time `json:"since"`
	Error       string    `json:"error"`
}

// HistoryMax is how long a node keeps its request rates.
const HistoryMax = time.Hour

// History adds up the recent request rates of nodes.
type History interface {
	History(ctx context.Context, nodes []ais.NodeID, span time.Duration) PerformanceHistory
}

// PerformanceHistory is the recent request rates of the cluster.
type PerformanceHistory struct {
	IntervalSeconds int                 `json:"interval_seconds"`
	Samples         []PerformanceSample `json:"samples"` // oldest first
	Missing         []string            `json:"missing"` // the nodes that gave no history
}

// PerformanceSample has the rates per second of one interval. It counts the same requests as NodeCounters.
type PerformanceSample struct {
	Time          time.Time `json:"time"` // the end of the interval
	Requests      float64   `json:"requests"`
	ServerErrors  float64   `json:"server_errors"`
	ReceivedBytes float64   `json:"received_bytes"`
	SentBytes     float64   `json:"sent_bytes"`
	MedianSeconds float64   `json:"median_seconds,omitempty"` // absent if no request finished
	P99Seconds    float64   `json:"p99_seconds,omitempty"`
}
