package auditor

import (
	"context"
	"slices"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/target/audit"
	"github.com/ais/ais/xact"
	auditjob "github.com/ais/ais/xact/audit"
	"github.com/ais/ais/xact/job"
)

// readDisks runs the audit job, or joins one that is running, and returns a storesFunc that adds its results.
func (a *Auditor) readDisks(ctx context.Context) (storesFunc, error) {
	x, err := xact.New(a.State.View(), xact.Request{Kind: auditjob.Name}, xact.NewID(), time.Now().UnixMilli())
	if err != nil {
		return nil, err
	}
	_, result, err := a.State.Propose(ctx, control.XactionCreate{Xaction: *x})
	if err != nil {
		return nil, err
	}
	// The job waits for a target to return if none is up. The audit reports them instead.
	x, err = xact.Await(ctx, a.State, result.Xaction, func(v *control.View, _ *control.Xaction) bool {
		return !slices.ContainsFunc(v.Map().Targets(), func(n *cmap.Node) bool { return !n.Still() })
	})
	if err != nil {
		return nil, err
	}
	if x.State == control.XactionAborted {
		return nil, job.Refuse(ais.Precondition, "job %s was stopped before it had read every disk", x.ID)
	}
	return func(ctx context.Context, id ais.NodeID) ([]audit.Store, error) { return a.checkedStores(ctx, id, x.ID) }, nil
}

func (a *Auditor) checkedStores(ctx context.Context, target ais.NodeID, id string) ([]audit.Store, error) {
	stores, err := a.stores(ctx, target)
	if err != nil {
		return nil, err
	}
	ctx, cancel := context.WithTimeout(ctx, answerMax)
	defer cancel()
	results, err := auditjob.Results(ctx, a.Jobs, target, id)
	if err != nil {
		return nil, err
	}
	for i := range stores {
		s := &stores[i]
		switch r, ok := auditjob.Find(results, s.Mountpath); {
		case !ok || s.Error != "":
		case r.Error != "":
			return nil, ais.Errorf(ais.Internal, "mountpath %s: check: %s", s.Dir, r.Error)
		default:
			s.Check = &audit.Check{Volumes: r.Volumes, Records: r.Records, Bytes: r.Bytes, Findings: r.Findings}
		}
	}
	return stores, nil
}

// addUnread keeps a deep audit from passing if a disk in service has no result.
func addUnread(q *audit.Question, v *audit.Verdict) {
	for _, t := range q.Told {
		for _, s := range t.Stores {
			if t.Err == nil && s.Error == "" && s.Check == nil {
				v.Findings = append(v.Findings, audit.Finding{Severity: audit.Open, Rule: audit.RuleRecords, Node: t.Node,
					Text: "mountpath " + s.Dir + " of node " + t.Node.String() + " was not read by the audit job"})
			}
		}
	}
}
