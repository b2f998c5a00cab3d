package xact

import (
	"context"
	"slices"
	"strings"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/cmap/clustertime"
	"github.com/ais/ais/internal/userinput"
	"github.com/ais/ais/xact/archive"
	"github.com/ais/ais/xact/audit"
	"github.com/ais/ais/xact/bulk"
	"github.com/ais/ais/xact/cached"
	"github.com/ais/ais/xact/convert"
	"github.com/ais/ais/xact/copybucket"
	"github.com/ais/ais/xact/copyobjects"
	"github.com/ais/ais/xact/deleteprefix"
	"github.com/ais/ais/xact/device"
	"github.com/ais/ais/xact/ec"
	"github.com/ais/ais/xact/expire"
	"github.com/ais/ais/xact/importbucket"
	"github.com/ais/ais/xact/inspect"
	"github.com/ais/ais/xact/job"
	"github.com/ais/ais/xact/pack"
	"github.com/ais/ais/xact/rebalance"
	"github.com/ais/ais/xact/rebuild"
	"github.com/ais/ais/xact/remote"
	"github.com/ais/ais/xact/removebucket"
	"github.com/ais/ais/xact/replicate"
	"github.com/ais/ais/xact/resilver"
	"github.com/ais/ais/xact/rollback"
	"github.com/ais/ais/xact/vacuum"
)

// Parts are the parts of a node that only some kinds use. Each is typed by what the kinds that get it have declared.
type Parts struct {
	// Target is this node's disks. On a node without any, its calls return nothing or an error.
	Target interface {
		audit.Checker
		convert.Recoder
		ec.Volumes
		inspect.Volumes
		pack.Home
		rebalance.Mover
		resilver.Mover
		vacuum.Sweeper
		vacuum.Volumes
		archive.Index
	}
	Sets interface {
		inspect.Shards
		pack.Sets
		rebuild.Sets
	}
	// Local has the keys of which this target is the home.
	Local interface {
		importbucket.Store
		replicate.Store
	}
	Objects   replicate.Objects
	Gate      importbucket.Rules
	Removal   removebucket.Removal
	Starter   copyobjects.Starter
	Feed      replicate.Feed
	Chunks    device.Chunks
	Audits    audit.Store
	Compactor pack.Compactor // nil on a node that is no target
	Remote    func(ctx context.Context, name string) (*remote.Client, error)
	Disks     func(ctx context.Context, target ais.NodeID) ([]ais.MountpathID, error)
	CaughtUp  func(ctx context.Context, m *cmap.Map) bool
	NewID     func() string
	Cache     cached.Cache
	Space     cached.Disks
	Usage     func(ctx context.Context, buckets []*ais.Bucket) ([]ais.BucketUsage, error)
	Coded     func(ais.BucketID) (map[ais.SetID]int64, error)
	Pressed   func() bool // see ec.Needs
	Overdrawn func() bool // likewise
	// LongestIdle is that of ec.Needs. May be nil.
	LongestIdle func(bucket ais.BucketID, idle time.Duration) time.Duration
	// Rollback is all that its kind needs.
	Rollback rollback.Needs
	// Interim is erasure.Sets.InterimSet. May be nil.
	Interim func(ctx context.Context, data, parity int, weaker bool) (ais.SetID, error)
	// Time is the cluster time. Nil: the machine's.
	Time *clustertime.Clock
}

// Bind registers every kind, in the order of their names, and gives each what it needs.
func Bind(p Parts) []job.Kind {
	archives := archive.Needs{Store: p.Local, Index: p.Target, Remote: p.Remote, Tokens: archive.NewTokens(), Time: p.Time}
	coder := pack.Coder{Sets: p.Sets, Home: p.Target, Compactor: p.Compactor, Disks: p.Disks, Interim: p.Interim}
	converts := convert.Needs{Coder: coder, Recoder: p.Target, Usage: p.Usage, Coded: p.Coded}
	devices := device.Needs{Chunks: p.Chunks}
	caches := cached.Needs{Cache: p.Cache, Disks: p.Space, Usage: p.Usage, NewID: p.NewID}
	return []job.Kind{
		archive.New(archives),
		archive.NewClean(archives),
		archive.NewInspect(archives),
		audit.New(audit.Needs{Checker: p.Target, Store: p.Audits}),
		bulk.New(p.Starter),
		convert.New(converts),
		copybucket.Kind,
		copyobjects.New(copyobjects.Needs{Starter: p.Starter}),
		deleteprefix.Kind,
		device.NewClone(devices),
		device.NewRemove(devices),
		device.NewTrim(devices),
		ec.New(ec.Needs{Convert: converts, Volumes: p.Target, Pressed: p.Pressed, Overdrawn: p.Overdrawn, LongestIdle: p.LongestIdle}),
		cached.NewEvict(caches),
		expire.New(expire.Needs{Store: p.Local, Metadata: p.Local, Destination: replicate.Needs{Remote: p.Remote}, Time: p.Time}),
		expire.NewUndo(expire.UndoNeeds{Usage: p.Usage, NewID: p.NewID, Time: p.Time}),
		importbucket.New(importbucket.Needs{Store: p.Local, Rules: p.Gate, Remote: p.Remote}),
		inspect.New(inspect.Needs{Volumes: p.Target, Shards: p.Sets}),
		cached.NewPrefetch(caches),
		rebalance.New(rebalance.Needs{Mover: p.Target, CaughtUp: p.CaughtUp}),
		rebuild.New(rebuild.Needs{Sets: p.Sets}),
		removebucket.New(removebucket.Needs{Removal: p.Removal, Time: p.Time, Usage: p.Usage}),
		replicate.New(replicate.Needs{Feed: p.Feed, Envelopes: p.Gate, Remote: p.Remote, Store: p.Local, Objects: p.Objects}),
		resilver.New(resilver.Needs{Mover: p.Target, NewID: p.NewID}),
		rollback.New(p.Rollback),
		archive.NewStage(archives),
		vacuum.New(vacuum.Needs{Volumes: p.Target, Sweeper: p.Target, Coder: coder}),
	}
}

// kinds describes every kind. Nobody writes to it.
var kinds = func() []job.Kind { return Bind(Parts{}) }()

// All describes every kind, in the order of their names. To run them, use Bind.
func All() []job.Kind { return slices.Clone(kinds) }

// Lookup returns a kind by its name. The caller must not change it.
func Lookup(name string) (*job.Kind, bool) {
	for i := range kinds {
		if kinds[i].Name == name {
			return &kinds[i], true
		}
	}
	return nil, false
}

// startable finds a kind that people may start.
func startable(name string) (*job.Kind, error) {
	if k, ok := Lookup(name); ok && k.Startable {
		return k, nil
	}
	var names []string
	for i := range kinds {
		if kinds[i].Startable {
			names = append(names, kinds[i].Name)
		}
	}
	return nil, job.Refuse(ais.Invalid, "cannot start a job of kind %.100q%s", name,
		userinput.Suggest(name, names, "use one of "+strings.Join(names, ", ")))
}
