package audit

import (
	"context"
	"errors"
	"sync"
	"testing"
	"testing/synctest"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/internal/rpc"
	"github.com/ais/ais/test/nodetest"
	"github.com/ais/ais/xact/job"
)

// target has two disks of ten records each. It calls halfway in the middle of a disk.
type target struct {
	env     *job.Env
	job     *control.Xaction
	disks   []job.Disk
	stored  map[string][]byte
	halfway func(context.Context, ais.MountpathID) ([]string, error)
}

func newTarget(t *testing.T) *target {
	c := nodetest.New(t, 1)
	g := &target{stored: map[string][]byte{"forgotten": nil}, job: c.Apply(control.XactionCreate{Xaction: control.Xaction{ID: "j", Kind: Name}}).Xaction,
		disks: []job.Disk{{ID: 1, Dir: "/a", Records: 10, Bytes: 100}, {ID: 2, Dir: "/b", Records: 10, Bytes: 100}}}
	g.env = &job.Env{State: c.Nodes[0].State}
	return g
}

func (g *target) Disks(context.Context) ([]job.Disk, error) { return g.disks, nil }

func (g *target) Check(ctx context.Context, at ais.MountpathID, progress func(records, bytes int64)) (job.Checked, error) {
	progress(5, 50)
	findings, err := g.halfway(ctx, at)
	if err != nil {
		return job.Checked{}, err
	}
	progress(5, 50)
	return job.Checked{Volumes: 1, Records: 10, Bytes: 100, Findings: findings}, nil
}

func (g *target) Load(id string) ([]byte, error) { return g.stored[id], nil }

func (g *target) Save(id string, b []byte) error {
	g.stored[id] = b
	return nil
}

func (g *target) Prune(keep func(string) bool) error {
	for id := range g.stored {
		if !keep(id) {
			delete(g.stored, id)
		}
	}
	return nil
}

func (g *target) Call(ctx context.Context, to ais.NodeID, _ string, request []byte) ([]byte, error) {
	return Needs{g, g}.routes(g.env)[0].Serve(ctx, rpc.Peer{Node: to}, request)
}

func (g *target) run(ctx context.Context, from job.Report) job.Report {
	r := job.ResumeRun(g.job, from, nil)
	r.End(Needs{g, g}.work(r.Start(ctx), g.env, r.Task))
	return r.Report()
}

func TestReadsDisksAtOnceAndResumesByDisk(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		g := newTarget(t)
		ctx, stop := context.WithCancel(t.Context())
		defer stop()
		var begun sync.WaitGroup
		begun.Add(2)
		g.halfway = func(ctx context.Context, disk ais.MountpathID) ([]string, error) {
			begun.Done()
			if begun.Wait(); disk == 1 {
				return []string{"bad hash"}, nil
			}
			stop()
			return nil, ctx.Err()
		}
		r := g.run(ctx, job.Report{})
		if r.Stage != job.Broken || r.Progress.Objects != 15 {
			t.Fatalf("the interrupted run: got %+v, want 15 records", r)
		}
		g.halfway = func(_ context.Context, disk ais.MountpathID) ([]string, error) {
			if disk == 1 {
				t.Error("the finished disk is read again")
			}
			return nil, nil
		}
		r = g.run(t.Context(), r)
		want := control.Progress{Objects: 20, ObjectsTotal: 20, Bytes: 200, BytesTotal: 200}
		if r.Stage != job.Hopeless || r.Error != "mountpath /a: bad hash" || r.Progress != want {
			t.Errorf("got %+v, want %+v and the finding of the first run", r, want)
		}
		all, err := Results(t.Context(), g, 1, "j")
		if first, _ := Find(all, 1); err != nil || len(all) != 2 || len(first.Findings) != 1 || len(g.stored) != 1 {
			t.Errorf("results: got %+v, %v, with %d stored; want both disks of one job", all, err, len(g.stored))
		}
	})
}

func TestNamesDisksThatCannotBeRead(t *testing.T) {
	g := newTarget(t)
	g.disks[1].Error = "faulted"
	g.halfway = func(context.Context, ais.MountpathID) ([]string, error) { return nil, errors.New("bad index") }
	const want = "2 findings; the first: mountpath /a cannot be read: bad index"
	if r := g.run(t.Context(), job.Report{}); r.Stage != job.Hopeless || r.Error != want {
		t.Errorf("got %+v, want %q", r, want)
	}
}
