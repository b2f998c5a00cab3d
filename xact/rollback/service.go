package rollback

import (
	"context"
	"slices"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap/clustertime"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/xact/job"
)

// Service starts and previews rollbacks on any node. It is safe for concurrent use.
type Service struct {
	State   State
	Objects Objects
	Starter Starter
	// Cut returns a cut that is above all acknowledged writes of a bucket, and below all that begin afterwards.
	Cut   func(ctx context.Context, b *ais.Bucket) (ais.Cut, error)
	NewID func() string
	// Time is the cluster time. Nil: the machine's.
	Time *clustertime.Clock
}

// State is the control state.
type State interface {
	View() *control.View
	Propose(ctx context.Context, c control.Command) (ais.ControlIndex, control.Result, error)
}

// Objects reaches the objects of all targets.
type Objects interface {
	Opener
	List(ctx context.Context, r *ais.ListRequest) (*ais.ListPage, error)
}

// Start creates a job and returns its id. If the same rollback is running, it returns that, and created is false.
func (s *Service) Start(ctx context.Context, r *Request) (id string, created bool, err error) {
	parameters := r.parameters()
	if running := s.State.View().Rollback(r.Bucket.ID); running != nil {
		if sameRollback(running.Parameters, parameters) {
			return running.ID, false, nil
		}
		return "", false, job.Refuse(ais.Exists, "job %s is already rolling back bucket %q: wait for it, or stop it", running.ID, r.Bucket.Name)
	}
	if err := r.check(s.Time.Latest()); err != nil {
		return "", false, err
	}
	began, err := s.Cut(ctx, r.Bucket)
	if err != nil {
		return "", false, err
	}
	parameters[parameterBegan] = began.Version().String()
	parameters[job.ParameterPhased] = "true"
	x := control.Xaction{ID: s.NewID(), Kind: Name, Scope: control.XactionScope{Bucket: r.Bucket.ID}, Parameters: parameters, Created: s.Time.Now().UnixMilli()}
	_, _, err = s.State.Propose(ctx, control.XactionCreate{Xaction: x})
	return x.ID, err == nil, err
}

// Page is a part of a preview. It may be empty although more follows.
type Page struct {
	Changes []Change
	Next    string // the key after which to continue; "" at the end
	Blocker string // the first of Changes that cannot be restored, so that the job would delete nothing; or ""
}

// Preview examines the keys after a given one. It lists limit versions, and more only to finish one key.
func (s *Service) Preview(ctx context.Context, r *Request, after string, limit int) (*Page, error) {
	if err := r.check(s.Time.Latest()); err != nil {
		return nil, err
	}
	keys, next, err := s.differing(ctx, r, after, limit)
	if err != nil {
		return nil, err
	}
	x := examiner{objects: s.Objects, starter: s.Starter, started: r.Starter, bucket: r.Bucket}
	x.write = func(context.Context, *keyHistory, ais.ObjectReader) error { return nil }
	changes, err := x.visitAll(ctx, keys, nil)
	page := &Page{Changes: changes, Next: next}
	blocker := slices.IndexFunc(changes, func(c Change) bool { return c.Version != nil && c.Skipped != nil })
	if blocker >= 0 {
		page.Blocker = changes[blocker].Key
	}
	return page, err
}

func (s *Service) differing(ctx context.Context, r *Request, after string, limit int) (keys []keyHistory, next string, err error) {
	sorter, err := sorterOf(r.Bucket, r.parameters())
	if err != nil {
		return nil, "", err
	}
	list := ais.ListRequest{Bucket: r.Bucket, Prefix: r.Prefix, After: after, Versions: true, Limit: limit}
	for next == "" {
		page, err := s.Objects.List(ctx, &list)
		if err != nil {
			return nil, "", err
		}
		keys, next = sorter.page(page.Entries, !page.Truncated)
		if !page.Truncated {
			return keys, "", nil
		}
		list.After = page.Next
		list.AfterVersion = &page.NextVersion
	}
	return keys, next, nil
}
