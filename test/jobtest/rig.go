package jobtest

import (
	"context"
	"log/slog"
	"slices"
	"strings"
	"testing"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/internal/rpc"
	"github.com/ais/ais/test/nodetest"
	"github.com/ais/ais/xact/job"
)

// Rig is a cluster whose first node runs the job. The routes of the kind stand in for those of all nodes.
type Rig struct {
	*nodetest.Cluster
	Env    *job.Env    // a test adds Objects, Home and Access
	Routes []rpc.Route // set by Run from a kind that has any

	t testing.TB
}

// New returns a rig with so many targets.
func New(t testing.TB, targets int) *Rig {
	r := &Rig{Cluster: nodetest.New(t, targets), t: t}
	n := r.Nodes[0]
	r.Env = &job.Env{Self: 1, State: n.State, Guard: admitAll{}, Log: slog.New(slog.DiscardHandler),
		Peers: rpc.CallerFunc(func(ctx context.Context, _ ais.NodeID, route string, request []byte) ([]byte, error) {
			return rpc.Local(ctx, r.Routes, 1, route, request)
		}),
		Propose: func(ctx context.Context, c control.Command) error {
			_, _, err := n.Propose(ctx, c)
			return err
		},
		UpdateBucket: func(ctx context.Context, b ais.Bucket) (*ais.Bucket, error) {
			_, result, err := n.Propose(ctx, control.BucketUpdate{Bucket: b})
			return result.Bucket, err
		}}
	return r
}

// Run does a job once from a checkpoint, and returns how it ended.
func (r *Rig) Run(k job.Kind, x control.Xaction, at string) job.Report {
	if x.Kind = k.Name; k.Routes != nil {
		r.Routes = k.Routes(r.Env)
	}
	run := job.ResumeRun(&x, job.Report{ID: x.ID, Token: x.Token, At: at}, nil)
	run.End(k.Work(run.Start(r.t.Context()), r.Env, run.Task))
	return run.Report()
}

// On returns a job on a bucket. parameters are pairs of names and values.
func On(bucket ais.BucketID, parameters ...string) control.Xaction {
	x := control.Xaction{ID: "job", Scope: control.XactionScope{Bucket: bucket}, Parameters: map[string]string{}}
	for pair := range slices.Chunk(parameters, 2) {
		x.Parameters[pair[0]] = pair[1]
	}
	return x
}

type admitAll struct{}

func (admitAll) Enter(ctx context.Context, _ job.Pass) (context.Context, func(), error) {
	return ctx, func() {}, nil
}

// Listing lists its entries in one page. Its other methods are not implemented.
type Listing struct {
	job.Objects
	Entries []ais.ListEntry // in key order
}

// List implements job.Objects.
func (l *Listing) List(_ context.Context, r *ais.ListRequest) (*ais.ListPage, error) {
	return &ais.ListPage{Entries: slices.DeleteFunc(slices.Clone(l.Entries), func(e ais.ListEntry) bool {
		return e.Name <= r.After || !strings.HasPrefix(e.Name, r.Prefix)
	})}, nil
}
