package client

import "time"

// XactionPart is how one target fares in a job of which every target does its part.
type XactionPart struct {
	Node string `json:"node"`
	// State is "pending" where the target has not begun, "unknown" where it cannot be asked: then Error says why, and
	// nothing else is known.
	State           string `json:"state"` // "pending", "running", "completed", "aborted", "failed" or "unknown"
	ObjectsReceived int64  `json:"objects_received"`
	BytesReceived   int64  `json:"bytes_received"`
	ObjectsSent     int64  `json:"objects_sent"`
	BytesSent       int64  `json:"bytes_sent"`
	Slots           int64  `json:"slots"` // done
	SlotsTotal      int64  `json:"slots_total"`
	// Objects and Bytes are the work done in a part of a partitioned job.
	Objects int64 `json:"objects,omitempty"`
	Bytes   int64 `json:"bytes,omitempty"`

	Started *time.Time `json:"started,omitempty"`
	Ended   *time.Time `json:"ended,omitempty"`
	Error   string     `json:"error,omitempty"`
}

// XactionStart asks for a job.
type XactionStart struct {
	Kind string `json:"kind"` // one that is startable, see XactionKind
	// Key makes asking again safe: there is one job of a key, and it is the answer.
	Key        string            `json:"key,omitempty"`
	Bucket     string            `json:"bucket,omitempty"` // of a kind whose scope is a bucket
	Parameters map[string]string `json:"parameters,omitempty"`
	// DryRun has nothing started, and the reply say what would move: a MovePlan.
	DryRun bool `json:"dry_run,omitempty"`
}

// XactionKinds is every kind of job that there is, by name.
type XactionKinds struct {
	Kinds []XactionKind `json:"kinds"`
}

// XactionKind is a kind of job.
type XactionKind struct {
	Name       string             `json:"name"`
	Says       string             `json:"says"`      // what it does
	Way        string             `json:"way"`       // "fleet" and "partitioned": every target does its part; "leased": one runner at a time does it
	Scope      string             `json:"scope"`     // "cluster", "bucket" or "target"
	Startable  bool               `json:"startable"` // by people; the others begin by themselves
	Parameters []XactionParameter `json:"parameters"`
	// BucketOptional: the kind takes a bucket, and covers all buckets without one.
	BucketOptional bool `json:"bucket_optional,omitempty"`
	// AdminOnly is set if the right to manage jobs is not enough to start the kind.
	AdminOnly bool `json:"admin_only,omitempty"`
}

// XactionParameter is a parameter of a kind.
type XactionParameter struct {
	Name     string `json:"name"`
	Says     string `json:"says"`
	Required bool   `json:"required"`
	Flag     bool   `json:"flag,omitempty"` // an option, whose only value is "true"
	List     bool   `json:"list,omitempty"` // the value has one item on each line
}

// Candidate is work that was found, and that no job does yet.
type Candidate struct {
	Kind      string    `json:"kind"`
	Bucket    string    `json:"bucket,omitempty"`
	Target    string    `json:"target,omitempty"`
	Mountpath string    `json:"mountpath,omitempty"`
	Volume    string    `json:"volume,omitempty"`
	Reason    string    `json:"reason"`
	Priority  int64     `json:"priority"` // the highest is begun first
	Detected  time.Time `json:"detected"`
}

// Runner is what a node gives to jobs, and how it does them.
type Runner struct {
	Kinds  []string         `json:"kinds"`  // that it can do
	Tasks  int64            `json:"tasks"`  // at a time
	Memory int64            `json:"memory"` // bytes for all of them
	Load   float64          `json:"load"`   // processes that want a processor, for each that it has
	Jobs   int64            `json:"jobs"`   // that it has now
	Near   []string         `json:"near"`   // targets whose data it is near to
	Seen   time.Time        `json:"seen"`
	Speeds map[string]Speed `json:"speeds"` // by kind
}

// Speed is what a runner has done of a kind since it started.
type Speed struct {
	Ended            int64 `json:"ended"`
	Failed           int64 `json:"failed"` // of them
	ObjectsPerSecond int64 `json:"objects_per_second"`
	BytesPerSecond   int64 `json:"bytes_per_second"`
}

// MovePlan is what a rebalance would move. Slots are exact, objects and bytes estimates.
type MovePlan struct {
	Map   MapSummary `json:"map"` // the newest; the plan may be of what would follow it
	Moves []Move     `json:"moves"`
	Notes []string   `json:"notes"` // who could not be asked
	// ShardBytes is the erasure-coded data that moves, in addition to Moves.
	ShardBytes int64 `json:"shard_bytes,omitempty"`
}

// Move is what a rebalance would bring to a target, and what the target would give up once the map is settled.
type Move struct {
	Node       string `json:"node"`
	SlotsIn    int64  `json:"slots_in"`
	ObjectsIn  int64  `json:"objects_in"`
	BytesIn    int64  `json:"bytes_in"`
	SlotsOut   int64  `json:"slots_out"`
	ObjectsOut int64  `json:"objects_out"`
	BytesOut   int64  `json:"bytes_out"`
}

// Losses is what may be lost for ever if a node is forgotten.
type Losses struct {
	Slots   int64        `json:"slots"` // whose last copies may be on it
	Buckets []BucketLoss `json:"buckets"`
}

// BucketLoss is how many slots of a bucket may be lost.
type BucketLoss struct {
	Bucket string `json:"bucket"`
	Slots  int64  `json:"slots"`

	Sets    int64 `json:"sets,omitempty"`    // coded sets
	Objects int64 `json:"objects,omitempty"` // of which all other copies are damaged
}

// Audit is what an audit has found.
type Audit struct {
	Buckets []BucketTolerance `json:"buckets,omitempty"`

	Map      MapSummary     `json:"map"` // the one under which everybody was asked
	Proven   bool           `json:"proven"`
	Deep     bool           `json:"deep"` // every record was read and verified
	Findings []AuditFinding `json:"findings"`
	Began    time.Time      `json:"began"`
	Ended    time.Time      `json:"ended"`

	// What was looked at.
	Targets  int64 `json:"targets"`
	Slots    int64 `json:"slots"`    // of which anybody holds anything
	Copies   int64 `json:"copies"`   // of slots
	Entries  int64 `json:"entries"`  // of all copies: versions, delete markers, tombstones
	Compared int64 `json:"compared"` // slots whose copies were listed, since their digests differ
	Volumes  int64 `json:"volumes"`
	Records  int64 `json:"records"` // read and verified, of a deep audit
	Bytes    int64 `json:"bytes"`   // of them
}

// AuditFinding is one thing that an audit found.
type AuditFinding struct {
	Severity string `json:"severity"` // "wrong", "open": not proven; "remark": nothing is wrong
	Rule     string `json:"rule"`     // "settled", "asked", "copies", "digest", "placement", "reclaim", "disks" or "records"
	Node     string `json:"node,omitempty"`
	Text     string `json:"text"`
}

// RebalanceSummary is the rebalance that runs, or ran last, in a few words.
type RebalanceSummary struct {
	ID           string     `json:"id"`
	State        string     `json:"state"`
	Percent      int64      `json:"percent"` // of the slots that targets lacked
	Lacking      int64      `json:"lacking"` // slots that are not whole yet, of all targets that answer
	EstimatedEnd *time.Time `json:"estimated_end,omitempty"`
}
