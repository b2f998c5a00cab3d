package node

import (
	"context"
	"encoding/json"
	"os"
	"runtime"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/control"
	"github.com/ais/ais/runner"
	"github.com/ais/ais/transport"
	"github.com/ais/ais/xact"
)

// The calls about runners.
const (
	routeReports  = "/node/jobs"        // how the jobs of a node fare: a list of xact.Report as JSON
	routeFenceJob = "/target/fence-job" // an xact.Pass as JSON; it is answered once nobody older acts here for the job
)

// Asking the targets to know the token of a job.
const (
	fenceMax   = 5 * time.Second       // for their answers; who gives none may be down soon
	fenceAgain = 10 * time.Millisecond // before those are asked again that have not answered
)

// startRunner has this node do jobs, if it is a target or a worker.
func (n *node) startRunner(g *group) {
	if n.cfg.Roles&(ais.RoleTarget|ais.RoleWorker) == 0 {
		return
	}
	names := runner.Names{Objects: n.everywhere, State: n.replica, Access: n}
	works := map[string]runner.Work{xact.DeletePrefix: names.DeletePrefix, xact.CopyBucket: names.CopyBucket, xact.Expire: names.Expire, xact.EC: n.pack, xact.Convert: n.convert}
	if n.cfg.Roles.Has(ais.RoleTarget) {
		works[xact.Vacuum], works[xact.Inspect], works[xact.Rebuild] = n.vacuum, n.inspect, n.rebuild
	}
	r := runner.New(runner.Config{Node: n.record.Node, State: n.replica, Describe: n.describeRunner, Tell: n.tellPrimary, Fence: n.fenceJob, Log: n.log,
		Places: func() int { return int(n.configured().Get(control.JobsTasks).Int()) },
		Works:  works})
	n.runner.Store(r)
	g.start("jobs", frontPhase, r.Run)
}

// describeRunner says what this node gives to jobs.
func (n *node) describeRunner(b *xact.Beat) {
	c := n.configured()
	b.Epoch = n.record.Epoch
	b.Limits = xact.Limits{Tasks: int(c.Get(control.JobsTasks).Int()), Memory: c.Get(control.JobsMemory).Size()}
	b.Load = load()
	n.describeDisks(b)
}

// load is how many processes want a processor, for each that there is; 0 where the system does not say.
func load() float64 {
	text, err := os.ReadFile("/proc/loadavg")
	if err != nil {
		return 0
	}
	first, _, _ := strings.Cut(string(text), " ")
	running, err := strconv.ParseFloat(first, 64)
	if err != nil {
		return 0
	}
	return running / float64(runtime.NumCPU())
}

// fenceJob returns when no runner with an older token can change anything: every target that may serve has said so. One that
// does not answer is waited for until it has no lease: the next one it gets only with a map that is younger than the token.
func (n *node) fenceJob(ctx context.Context, p xact.Pass) error {
	done := map[ais.NodeID]bool{}
	for {
		var left []ais.NodeID
		for _, t := range n.replica.View().Map().Targets() {
			if !done[t.ID] && !t.Still() {
				left = append(left, t.ID)
			}
		}
		if len(left) == 0 {
			return nil
		}
		errs := make([]error, len(left))
		short, cancel := context.WithTimeout(ctx, fenceMax)
		var asks sync.WaitGroup
		for i, id := range left {
			asks.Go(func() { errs[i] = n.fenceAt(short, id, p) })
		}
		asks.Wait()
		cancel()
		for i, id := range left {
			if done[id] = errs[i] == nil; ais.IsKind(errs[i], ais.Precondition) {
				return errs[i] // the job has another runner by now
			}
		}
		if err := wait(ctx, fenceAgain); err != nil {
			return err
		}
	}
}

func (n *node) fenceAt(ctx context.Context, id ais.NodeID, p xact.Pass) error {
	if id == n.record.Node {
		return n.guard.Load().Fence(ctx, p)
	}
	return n.question(ctx, id, routeFenceJob, p, nil)
}

func (n *node) serveFenceJob(ctx context.Context, _ transport.Peer, request []byte) ([]byte, error) {
	var p xact.Pass
	if err := json.Unmarshal(request, &p); err != nil {
		return nil, ais.Errorf(ais.Invalid, "fence: %w", err)
	}
	return nil, n.guard.Load().Fence(ctx, p)
}

// Reports implements api.Jobs.
func (n jobs) Reports(ctx context.Context, id ais.NodeID) (all []xact.Report, err error) {
	if id == n.record.Node {
		return n.reports(), nil
	}
	return all, n.ask(ctx, id, routeReports, &all)
}

func (n *node) reports() []xact.Report {
	r := n.runner.Load()
	if r == nil {
		return nil
	}
	return r.Reports()
}

func (n *node) serveReports(context.Context, transport.Peer, []byte) ([]byte, error) {
	return json.Marshal(n.reports())
}
