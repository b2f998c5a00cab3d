package serverimport

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/ais/ais"
	api "github.com/ais/ais/api/client"
	"github.com/ais/ais/internal/flow"
)

const bucketsAtOnce = 4

// Options say what Run does.
type Options struct {
	// Remote names the remote that serves the objects. It must answer what an import job asks.
	Remote string
	// DryRun changes nothing, and asks the remote nothing.
	DryRun bool
	// Final also applies the source's deletions, compares both sides, and makes each bucket that is equal writable.
	Final bool
	// AcceptDifferences makes a bucket writable although some of its objects could not be copied. It needs Final.
	AcceptDifferences bool
	// Partial says that the source shows only some of its keys, and may have lost those that were copied. No run then deletes
	// anything or compares both sides, and the caller checks the space.
	Partial bool
	// Progress may be nil. It is called by one goroutine at a time.
	Progress func(Progress)
}

// Report is the plan, and what became of it.
type Report struct {
	Buckets []*BucketReport `json:"buckets"`
	UserReport
	// Needed is the disk space for what is not yet copied, with its redundancy. Free is the disk space that objects
	// of the default policy can still fill. Both are 0, and Room is nil, while a target does not answer.
	Needed int64 `json:"needed_bytes"`
	Free   int64 `json:"free_bytes"`
	// Room is that of the default policy, before and after the import.
	Room *api.RoomChange `json:"room,omitempty"`
	// Earlier names the buckets that an earlier run has made writable. This one has neither copied nor compared them.
	Earlier []string `json:"earlier,omitempty"`
	// Cutover is nil after a final run, and if no bucket waits for one.
	Cutover *Estimate `json:"cutover,omitempty"`
}

// BucketReport describes one bucket of the source.
type BucketReport struct {
	Name     string    `json:"name"`
	State    State     `json:"state"`
	Versions int64     `json:"versions"`
	Markers  int64     `json:"delete_markers"`
	Bytes    int64     `json:"bytes"`
	Settings []Setting `json:"settings"` // that carry over, wholly or in part
	// Problems say what could not be copied, and name the first keys that differ.
	Problems []string `json:"problems,omitempty"`
	// Interrupted says that the copy did not reach the end of the source.
	Interrupted bool `json:"-"`
}

// State is how far the import of a bucket is.
type State string

// The states of a bucket.
const (
	Planned    State = "planned"
	Skipped    State = "skipped"    // a Note says why
	Copied     State = "copied"     // it is read-only until a final run
	Incomplete State = "incomplete" // it has Problems, and is read-only
	Done       State = "done"       // it is writable, by this run or an earlier one
)

// Run plans an import and carries it out. After any failure or kill it can be called again.
//
// With an error it may also return a report. If the error is of kind Precondition, some buckets are Incomplete; if it is of kind
// Exhausted, the data cannot fit and nothing was changed.
func Run(ctx context.Context, c *api.Client, source *Inventory, o Options) (*Report, error) {
	began := time.Now()
	p, err := persist(ctx, func(ctx context.Context) (*plan, error) { return newPlan(ctx, c, source, o) })
	if err != nil {
		return nil, err
	}
	err = p.carryOut(ctx)
	report := p.report()
	if err == nil {
		report.Cutover = p.estimate(time.Since(began))
	}
	return report, err
}

func (p *plan) carryOut(ctx context.Context) error {
	if err := p.space.check(); err != nil && !p.DryRun && !p.Partial {
		return err
	}
	if err := insist(ctx, p.importUsers); err != nil {
		return fmt.Errorf("import the users: %w", err)
	}
	if p.DryRun {
		return nil
	}
	err := flow.Each(ctx, bucketsAtOnce, p.buckets, func(ctx context.Context, b *bucketImport) error {
		if err := b.run(ctx); err != nil {
			return fmt.Errorf("bucket %s: %w", b.Name, err)
		}
		return nil
	})
	if err != nil {
		return err
	}
	if i := slices.IndexFunc(p.buckets, func(b *bucketImport) bool { return b.State == Incomplete }); i >= 0 {
		return ais.Errorf(ais.Precondition, "bucket %s is incomplete: %s", p.buckets[i].Name, p.buckets[i].Problems[0])
	}
	return nil
}

func (p *plan) importUsers(ctx context.Context) error {
	if p.source.IAM == nil {
		return nil
	}
	p.meter.change(StepUsers, "", nil)
	m := newUserImport(p.client, p.source.IAM.PlanWithRoot(p.Remote+"-root", policyOptions(p.config)), p.DryRun)
	m.remote = p.Remote
	m.cutOver = p.cutOver
	m.finished = p.waiting == 0
	m.ledger = newLedger(api.RemoteServer{Client: p.client, Remote: p.Remote})
	// A whole server can be imported without a ledger: before an upgrade is finalized, and in the dry run of a drive.
	err := m.ledger.load(ctx)
	lacking := ais.IsKind(err, ais.Precondition) || ais.IsKind(err, ais.NotFound)
	if err != nil && (!lacking || len(p.source.Others) > 0) {
		return err
	}
	err = m.apply(ctx)
	p.users = m.UserReport
	return err
}

func (p *plan) report() *Report {
	r := &Report{Buckets: []*BucketReport{}, UserReport: p.users, Earlier: p.earlier}
	p.space.describe(r)
	r.Notes = slices.Concat(p.source.Notes, p.notes, r.Notes)
	for _, b := range p.buckets {
		r.Buckets = append(r.Buckets, &b.BucketReport)
		r.Notes = append(r.Notes, b.notes...)
	}
	sortNotes(r.Notes)
	return r
}

func sortNotes(all []Note) {
	slices.SortStableFunc(all, func(a, b Note) int { return cmp.Or(cmp.Compare(a.Kind, b.Kind), cmp.Compare(a.Name, b.Name)) })
}
