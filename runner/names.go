package runner

import (
	"context"
	"math"
	"sync"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/control"
	"github.com/ais/ais/xact"
)

// Objects is the objects of all targets; *everywhere.Store is one.
type Objects interface {
	List(ctx context.Context, r *ais.ListRequest) (*ais.ListPage, error)
	ListUploads(ctx context.Context, r *ais.UploadListRequest) (*ais.UploadPage, error)
	Open(ctx context.Context, b *ais.Bucket, name string, v *ais.VersionID) (ais.ObjectReader, error)
	DeleteFor(ctx context.Context, p xact.Pass, requests []*ais.DeleteRequest) []ais.DeleteOutcome
	CopyFor(ctx context.Context, p xact.Pass, c *ais.CopyRequest, moved func(objects, bytes int64)) []ais.CopyOutcome
	AbortFor(ctx context.Context, p xact.Pass, b *ais.Bucket, name string, id ais.WriteID) error
}

// Names does the jobs that go through the names of a bucket, in their order. A checkpoint is the last name that is done.
type Names struct {
	Objects Objects
	State   State
	Access  Access // nil allows everything
}

const (
	countedPages = 100       // pages of names that are counted before the work begins; the others are while it goes on
	copiedBytes  = 64 << 20  // after which a batch of copies ends
	copiedNames  = 512 << 10 // bytes of names likewise
	againAfter   = 500 * time.Millisecond
)

// DeletePrefix deletes the current versions of all objects below a prefix.
func (n Names) DeletePrefix(ctx context.Context, t *Task) error {
	b, err := n.bucket(t.Job.Scope.Bucket)
	if err != nil {
		return err
	}
	return n.each(ctx, t, b, nil, func(entries []ais.ListEntry) (done int, err error) {
		requests := make([]*ais.DeleteRequest, len(entries))
		for i := range entries {
			requests[i] = &ais.DeleteRequest{Bucket: b, Name: entries[i].Name}
		}
		for i, o := range n.Objects.DeleteFor(ctx, t.Pass(), requests) {
			if o.Err == nil {
				t.Done(1, entries[i].Size)
			}
			done, err = t.outcome(done, err, entries[i].Name, o.Err)
		}
		return done, err
	})
}

// CopyBucket copies the current versions of all objects, or of those below a prefix, to another bucket.
func (n Names) CopyBucket(ctx context.Context, t *Task) error {
	from, err := n.bucket(t.Job.Scope.Bucket)
	if err != nil {
		return err
	}
	to, err := n.bucket(xact.OtherBucket(t.Job))
	if err != nil {
		return err
	}
	return n.each(ctx, t, from, to, func(entries []ais.ListEntry) (done int, err error) {
		c := &ais.CopyRequest{From: from, To: to, Before: t.Job.Created / 1000}
		for size, bytes := int64(0), 0; len(c.Names) < len(entries) && size < copiedBytes && bytes < copiedNames; {
			e := &entries[len(c.Names)]
			c.Names = append(c.Names, e.Name)
			size, bytes = size+e.Size, bytes+len(e.Name)
		}
		for i, o := range n.Objects.CopyFor(ctx, t.Pass(), c, t.Done) {
			done, err = t.outcome(done, err, entries[i].Name, o.Err)
		}
		return done, err
	})
}

func (n Names) bucket(id ais.BucketID) (*ais.Bucket, error) {
	b, ok := n.State.View().BucketByID(id)
	if !ok {
		return nil, ais.NounErrorf(ais.NotFound, ais.NounBucket, "the bucket was deleted")
	}
	return b, nil
}

// each hands the objects that a job is about to do, page by page, which says how many of the first are done. While nobody
// answers for some it asks again: that is for the scheduler to end, if it takes too long.
func (n Names) each(ctx context.Context, t *Task, b, to *ais.Bucket, do batch) error {
	do = n.authorized(ctx, t, b, to, do)
	list := ais.ListRequest{Bucket: b, Prefix: t.Job.Parameters[xact.ParameterPrefix], After: t.At, Limit: ais.ListLimitMax}
	if !t.Expected() {
		c := counter{n: n, t: t, list: list, before: t.report().Progress}
		if !c.count(ctx, countedPages) {
			counting, stop := context.WithCancel(ctx)
			var rest sync.WaitGroup
			rest.Go(func() {
				for !c.count(counting, math.MaxInt) && pause(counting, againAfter) {
				}
			})
			defer rest.Wait()
			defer stop()
		}
	}
	for {
		page, err := n.Objects.List(ctx, &list)
		for err == nil && len(page.Entries) > 0 {
			var done int
			done, err = do(page.Entries)
			if done > 0 {
				list.After = page.Entries[done-1].Name
				t.Reached(list.After)
			}
			page.Entries = page.Entries[done:]
		}
		switch {
		case err == nil && !page.Truncated:
			return nil
		case err == nil:
			list.After = page.Next
		case !passing(err):
			return err
		case !pause(ctx, againAfter):
			return context.Cause(ctx)
		}
	}
}

// counter finds out how much there is to do, for those who watch. It goes ahead of the work, and many times as fast.
type counter struct {
	n              Names
	t              *Task
	list           ais.ListRequest  // of the next page
	before         control.Progress // what was done when it began
	objects, bytes int64
}

// count looks at so many pages, or until nobody answers for some, and reports whether there is no more to be found out.
func (c *counter) count(ctx context.Context, pages int) bool {
	for range pages {
		page, err := c.n.Objects.List(ctx, &c.list)
		if err != nil {
			return !passing(err) // the work will meet it, too
		}
		c.objects += int64(len(page.Entries))
		for i := range page.Entries {
			c.bytes += page.Entries[i].Size
		}
		if !page.Truncated {
			c.t.Expect(c.before.Objects+c.objects, c.before.Bytes+c.bytes)
			return true
		}
		c.list.After = page.Next
	}
	return false
}

// passing reports whether a failure may be over soon.
func passing(err error) bool {
	return ais.IsKind(err, ais.Unavailable) || ais.IsKind(err, ais.StaleMap)
}

// outcome takes what became of an object into account: done is how many of the first are, err what keeps the next from it.
// What lies behind that is looked at once more; if it was deleted it is not listed, if it was copied it is left alone.
func (t *Task) outcome(done int, err error, name string, its error) (int, error) {
	switch {
	case err != nil:
		return done, err
	case its != nil && general(its):
		return done, its
	case its != nil:
		t.Leave(name, its)
	}
	return done + 1, nil
}

// general reports whether an error is not about one object, but would meet the next one, too.
func general(err error) bool {
	switch ais.KindOf(err) {
	case ais.Unavailable, ais.StaleMap, ais.Canceled, ais.Exhausted:
		return true
	}
	return ais.NounOf(err) == control.NounXaction || ais.NounOf(err) == ais.NounBucket
}

func pause(ctx context.Context, d time.Duration) bool {
	t := time.NewTimer(d)
	defer t.Stop()
	select {
	case <-t.C:
		return true
	case <-ctx.Done():
		return false
	}
}
