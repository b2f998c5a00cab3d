package job

import (
	"context"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/internal/rpc"
)

// Way says which nodes do a job.
type Way uint8

// The ways.
const (
	Fleet       Way = iota + 1 // every target, driven by the cluster map or by changes of its disks
	Leased                     // one runner at a time, under a fencing token
	Partitioned                // every target, on its own slots or disks, with a local cursor
)

func (w Way) String() string {
	switch w {
	case Fleet:
		return "fleet"
	case Partitioned:
		return "partitioned"
	}
	return "leased"
}

// Scope says what a job works on.
type Scope uint8

// The scopes.
const (
	OfCluster Scope = iota + 1
	OfBucket
	OfVolume // only in jobs recorded by the first release
	OfTarget // the disks of targets
)

// Local reports whether only the target that stores the data can do the work.
func (s Scope) Local() bool { return s == OfVolume || s == OfTarget }

func (s Scope) String() string {
	return [...]string{"", "cluster", "bucket", "volume", "target"}[s]
}

// Parameter is an argument of a job.
type Parameter struct {
	Name     string
	Says     string // help text
	Required bool
	Empty    bool   // a required parameter may be given as the empty string
	Bucket   bool   // the value names a bucket that must exist; the job also records its id
	Flag     bool   // an option with the value "true"; the CLI takes it as --NAME
	Leading  string // if set, the CLI takes the parameter before the bucket, and shows this word for it
	Option   string // if set, the CLI takes the parameter as --NAME, and shows this word for its value
	List     bool   // the value of an Option has one item on each line; the CLI takes them separated by commas
}

// Parameters with a fixed meaning.
const (
	ParameterPrefix    = "prefix"    // a key prefix; the CLI takes it as BUCKET/PREFIX
	ParameterTo        = "to"        // the bucket that the job writes to
	ParameterTarget    = "target"    // a node id, copied to the job's scope
	ParameterMountpath = "mountpath" // a mountpath id of that node, copied to the job's scope
	ParameterAutomatic = "automatic" // marks a job that a detector asked for
	ParameterUrgent    = "urgent"    // marks automatic work for which clients wait; a failure delays it only briefly

	// ParameterBucketName holds the name that the bucket had at the start of a job which removes it.
	ParameterBucketName = "bucket_name"
)

// Kind defines a kind of job. The CLI, REST validation, metrics and the scheduler all derive from it.
type Kind struct {
	Name       string // stored in the job table, so it never changes
	Says       string // one sentence of help
	Way        Way
	Scope      Scope
	Startable  bool // an operator can start it
	Parameters []Parameter

	// BucketOptional lets a job name one bucket or none, which means all.
	BucketOptional bool
	// Exclusive makes a job wait while an earlier exclusive job writes to one of its buckets, or uses the one it writes to.
	Exclusive bool
	// OnlyDeletes reports whether an exclusive job does nothing but delete what existed below its prefix at its request.
	// Such a job passes those that wait for space, unless they have yet to copy its keys. Nil is never.
	OnlyDeletes func(*control.Xaction) bool
	// Continuous says that the jobs of a bucket continue each other's work. They run one at a time, and a failure does not
	// suspend automatic ones, because the kind paces its own retries.
	Continuous bool
	// Paced says that the detector leaves out the work that has just failed, so a failure does not suspend the kind.
	Paced bool
	// Preempted says that a newer cluster map ends the job and starts another.
	Preempted bool
	// Window is how long after a job completed an identical request without a key counts as its duplicate.
	Window time.Duration
	// Authorized says that the job asks Env.Access for each key, so it records how its starter was connected.
	Authorized bool
	// BySlot divides a partitioned job by the slots of which each target is the home, instead of by disks.
	BySlot bool
	// Yields interrupts a target's automatic work of this kind while a requested job waits there.
	Yields bool
	// Urgent says that a client may be waiting for a leased job, so it starts whatever jobs.tasks and jobs.memory say.
	Urgent bool
	// RemovesBucket says that the job deletes its bucket, so it outlives the bucket and records its name.
	RemovesBucket bool

	Tries int           // failed runs without progress after which the job fails
	Step  time.Duration // a run that shows no activity for twice this time is stuck
	// Batch is how many jobs share one worker slot of a runner. For a partitioned kind it is also how many requested
	// cluster-wide jobs run at once.
	Batch  int
	Memory int64 // bytes that a runner needs for one job
	Kept   int   // finished jobs that stay in the job table, and as many failed ones; 0 sets no bound

	// Check refuses a request that cannot work. It is optional.
	Check func(Start) error `json:"-"`
	// Due runs on the primary and finds work in the control state. It is optional.
	Due func(v *control.View, now time.Time) []Candidate `json:"-"`
	// Detect runs on each target before a heartbeat and finds work on its disks. It is optional, and must be cheap.
	Detect func(env *Env, now time.Time) []Candidate `json:"-"`
	// Work does the job, or this target's part of it. It resumes at Task.At, must be safe to repeat from there, and
	// returns when ctx ends.
	Work func(ctx context.Context, env *Env, t *Task) error `json:"-"`
	// Tracker is set in a fleet kind, which has no Work.
	Tracker *Tracker `json:"-"`
	// Watch runs on the primary until ctx ends, for work that Due cannot see in the control state. It is optional.
	Watch func(ctx context.Context, env *Env) `json:"-"`
	// Routes returns the calls that Work makes to other nodes. It is optional.
	Routes func(env *Env) []rpc.Route `json:"-"`
}

// Start is a request for a job, with its names resolved.
type Start struct {
	View *control.View
	Job  *control.Xaction
	// Disks returns the mountpaths that a target has in service, and false if it cannot be asked. For an ec job they are
	// those that take shards.
	Disks func(ais.NodeID) ([]ais.MountpathID, bool)
}

// Refuse returns an error about a job.
func Refuse(kind ais.Kind, format string, args ...any) error {
	return ais.NounErrorf(kind, control.NounXaction, format, args...)
}
