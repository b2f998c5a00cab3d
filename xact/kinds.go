package xact

import (
	"slices"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/control"
)

// The kinds. Their names are in the register: they stay.
const (
	Rebalance    = control.KindRebalance
	Resilver     = control.KindResilver
	Convert      = "convert"
	CopyBucket   = "copy-bucket"
	DeletePrefix = "delete-prefix"
	Expire       = "expire"
	Vacuum       = "vacuum"
	EC           = "ec"
	Inspect      = "inspect"
	Rebuild      = "rebuild"
)

// Way is how a kind is done.
type Way uint8

const (
	Fleet  Way = iota + 1 // every target does its part
	Leased                // one runner at a time, under a token
)

func (w Way) String() string {
	if w == Fleet {
		return "fleet"
	}
	return "leased"
}

// Scope is what a job of a kind is about.
type Scope uint8

const (
	OfCluster Scope = iota + 1
	OfBucket
	OfVolume // of a target: nobody else can do it
	OfTarget // of its disks, or one of them: likewise
)

// local reports whether only the target can do a job that the data are on.
func (s Scope) local() bool { return s == OfVolume || s == OfTarget }

func (s Scope) String() string {
	return [...]string{"", "cluster", "bucket", "volume", "target"}[s]
}

// Parameter is one of a kind's.
type Parameter struct {
	Name     string
	Says     string // for help
	Required bool
	Empty    bool // a required one may be empty, but has to be there: it was not forgotten
	Bucket   bool // the name of a bucket, which must exist when the job is made; its id is kept beside it
}

// Kind is a row of the table: all that differs between kinds, but the work itself.
type Kind struct {
	Name       string
	Says       string // what it does, in one sentence
	Way        Way
	Scope      Scope
	Startable  bool // by people; the others are begun by what detects them
	Parameters []Parameter

	// Exclusive says that it runs beside no other such job that writes to a bucket of its own, nor writes itself to a
	// bucket of another: the later one waits.
	Exclusive bool
	// Preempted says that a newer map ends it and begins another; the others go on under every map.
	Preempted bool
	// Window is for how long after its end another of the same scope and parameters counts as its duplicate, unless
	// it has a key of its own. While it is not finished any other is.
	Window time.Duration

	// Of leased kinds:
	Tries  int           // runs without progress in between after which it has failed
	Step   time.Duration // no progress for twice as long, or twice what such a step took so far, and it is stuck
	Batch  int           // jobs of one lane that a runner is given for one of its places; of volumes, all that a target has at a time
	Memory int64         // bytes that a runner needs for one
	// Kept is how many finished ones stay in the register, of a kind that begins by itself: they must not push out those that
	// people have started. 0 is no bound.
	Kept int
}

// kinds is the table. Nobody writes to it.
var kinds = [...]Kind{
	{Name: Convert, Says: "Apply a changed bucket policy to the stored objects", Way: Leased, Scope: OfBucket, Startable: true,
		Tries: 10, Step: 2 * time.Minute, Batch: 1, Memory: 64 << 20, Kept: 100},
	{Name: CopyBucket, Says: "Copy the objects of a bucket, or those below a prefix, to another bucket", Way: Leased, Scope: OfBucket, Startable: true,
		Parameters: []Parameter{
			{Name: ParameterTo, Says: "the bucket that gets them", Required: true, Bucket: true},
			{Name: ParameterPrefix, Says: "only names that begin so"}},
		Exclusive: true, Window: 10 * time.Second, Tries: 10, Step: 30 * time.Second, Batch: 1, Memory: 32 << 20},
	{Name: DeletePrefix, Says: "Delete the objects of a bucket whose names begin with a prefix", Way: Leased, Scope: OfBucket, Startable: true,
		Parameters: []Parameter{{Name: ParameterPrefix, Says: "names that begin so; if empty, all", Required: true, Empty: true}},
		Exclusive:  true, Window: 10 * time.Second, Tries: 10, Step: 30 * time.Second, Batch: 1, Memory: 16 << 20},
	{Name: EC, Says: "Pack the objects of a bucket with erasure coding into coded sets", Way: Leased, Scope: OfBucket, Startable: true,
		Window: 10 * time.Second, Tries: 10, Step: 2 * time.Minute, Batch: 1, Memory: 64 << 20, Kept: 100},
	{Name: Expire, Says: "Delete what is due by the lifecycle rules of a bucket", Way: Leased, Scope: OfBucket, Startable: true,
		Tries: 10, Step: 30 * time.Second, Batch: 4, Memory: 16 << 20, Kept: 500},
	{Name: Inspect, Says: "Read and verify what a node holds, and repair from other copies what is damaged", Way: Leased, Scope: OfTarget, Startable: true,
		Parameters: []Parameter{
			{Name: ParameterTarget, Says: "the id of the node", Required: true},
			{Name: ParameterMountpath, Says: "the id of one of its mountpaths; without it all are read"}},
		Tries: 3, Step: 2 * time.Minute, Batch: 1, Memory: 8 << 20, Kept: 200},
	{Name: Rebalance, Says: "Have every target say anew that it is whole, and fill what it lacks", Way: Fleet, Scope: OfCluster, Startable: true,
		Preempted: true},
	{Name: Rebuild, Says: "Compute lost and damaged shards of coded sets anew, the most endangered sets first", Way: Leased, Scope: OfTarget,
		Tries: 10, Step: 2 * time.Minute, Batch: 1, Memory: 64 << 20, Kept: 100},
	{Name: Resilver, Says: "Have targets move what does not lie on the disk on which it is to lie", Way: Fleet, Scope: OfCluster, Startable: true,
		Parameters: []Parameter{{Name: ParameterTarget, Says: "the id of the one node that does it; without it all do"}}},
	{Name: Vacuum, Says: "Move what is live out of a volume that is largely dead, and remove its file", Way: Leased, Scope: OfVolume,
		Tries: 3, Step: 2 * time.Minute, Batch: 4, Memory: 8 << 20, Kept: 100},
}

// The names of parameters.
const (
	ParameterPrefix    = "prefix"
	ParameterTo        = "to"
	ParameterTarget    = "target"
	ParameterMountpath = "mountpath"

	idSuffix = "_id" // of the parameter that keeps the id of a bucket
)

// Kinds is the table, by name.
func Kinds() []Kind { return slices.Clone(kinds[:]) }

// Find is the row of a kind.
func Find(name string) (*Kind, bool) {
	for i := range kinds {
		if kinds[i].Name == name {
			return &kinds[i], true
		}
	}
	return nil, false
}

// startable finds a kind that people may start.
func startable(name string) (*Kind, error) {
	k, ok := Find(name)
	if ok && k.Startable {
		return k, nil
	}
	var names []string
	for i := range kinds {
		if kinds[i].Startable {
			names = append(names, kinds[i].Name)
		}
	}
	if ok {
		return nil, refuse(ais.Invalid, "jobs of kind %s begin by themselves; these can be started: %q", name, names)
	}
	return nil, refuse(ais.Invalid, "there is no kind %.100q; these can be started: %q", name, names)
}

func refuse(kind ais.Kind, format string, args ...any) error {
	return ais.NounErrorf(kind, control.NounXaction, format, args...)
}
