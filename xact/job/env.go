package job

import (
	"context"
	"log/slog"
	"sync"
	"sync/atomic"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/internal/flow"
	"github.com/ais/ais/internal/rpc"
)

// Env is what a node offers to every kind. A node has one, which must not be copied. It gains no fields: a kind that needs
// more declares that in its own package, and gets it in xact.Bind.
type Env struct {
	Self  ais.NodeID
	State State
	// Propose commits a command and waits until this node has applied it.
	Propose func(ctx context.Context, c control.Command) error
	// UpdateBucket stores a bucket again, which completes its policy.
	UpdateBucket func(ctx context.Context, b ais.Bucket) (*ais.Bucket, error)
	Peers        rpc.Caller // reaches every node, this one included
	Guard        Guard
	Objects      Objects
	Home         Home   // fails on a node that is no target
	Access       Access // nil allows everything
	Log          *slog.Logger

	moved     movedCache
	coded     atomic.Pointer[selection]
	archiving atomic.Pointer[selection]
	limits    limits
	seen      struct {
		sync.Mutex
		spans map[any]span
	}
}

// State is this node's copy of the control state.
type State interface {
	View() *control.View
	Changed() <-chan struct{}
}

// Guard admits work that another node asks for. The context that it returns ends when the pass does.
type Guard interface {
	Enter(ctx context.Context, p Pass) (under context.Context, leave func(), err error)
}

// Objects reaches the objects of all targets.
type Objects interface {
	List(ctx context.Context, r *ais.ListRequest) (*ais.ListPage, error)
	ListUploads(ctx context.Context, r *ais.UploadListRequest) (*ais.UploadPage, error)
	Open(ctx context.Context, b *ais.Bucket, name string, v *ais.VersionID) (ais.ObjectReader, error)
	DeleteFor(ctx context.Context, p Pass, requests []*ais.DeleteRequest) []ais.DeleteOutcome
	CopyFor(ctx context.Context, p Pass, c *ais.CopyRequest, moved func(objects, bytes int64)) []ais.CopyOutcome
	AbortFor(ctx context.Context, p Pass, b *ais.Bucket, name string, id ais.WriteID) error
}

// Access authorizes what a job does to each key. Lifecycle rules do not ask it, as in S3.
type Access interface {
	// AllowJob authorizes deleting a key, or copying it if to is not nil.
	AllowJob(ctx context.Context, job *control.Xaction, from, to *ais.Bucket, key string) error
}

// Config returns this node's current configuration.
func (e *Env) Config() *control.Config { return e.State.View().ConfigOf(e.Self.String()) }

// Bucket finds a bucket by its id.
func (e *Env) Bucket(id ais.BucketID) (*ais.Bucket, error) {
	b, ok := e.State.View().BucketByID(id)
	if !ok {
		return nil, ais.NounErrorf(ais.NotFound, ais.NounBucket, "the bucket was deleted")
	}
	return b, nil
}

// Reach waits until this node has applied the control state up to an index.
func (e *Env) Reach(ctx context.Context, index ais.ControlIndex) error {
	for {
		changed := e.State.Changed()
		if e.State.View().Index() >= index {
			return nil
		}
		if !flow.Wait(ctx, changed) {
			return context.Cause(ctx)
		}
	}
}

// Under does work that another node has asked for, if its pass is current. The work is canceled when the pass ends.
func (e *Env) Under(ctx context.Context, p Pass, do func(context.Context) error) error {
	ctx, leave, err := e.Guard.Enter(ctx, p)
	if err != nil {
		return err
	}
	defer leave()
	return do(ctx)
}

// WhileUp runs long calls to other nodes. It keeps the task alive meanwhile, and cancels do if one of the nodes goes down.
func (e *Env) WhileUp(ctx context.Context, t *Task, nodes []ais.NodeID, do func(context.Context) error) error {
	under, cancel := context.WithCancelCause(ctx)
	var watch sync.WaitGroup
	watch.Go(func() {
		for flow.Sleep(under, time.Second) == nil {
			t.Pulse()
			m := e.State.View().Map()
			for _, id := range nodes {
				if n, ok := m.Node(id); !ok || n.Still() {
					cancel(ais.Errorf(ais.Unavailable, "node %s went down", id))
				}
			}
		}
	})
	err := do(under)
	if err != nil && under.Err() != nil {
		err = context.Cause(under)
	}
	cancel(nil)
	watch.Wait()
	return err
}

// CodedBuckets returns the buckets with an erasure coding policy. It searches each view once, so detectors may call it.
func (e *Env) CodedBuckets(v *control.View) []*ais.Bucket {
	return selected(&e.coded, v, func(b *ais.Bucket) bool { return !b.Deleting && v.Policy(b).Data > 0 })
}

// ArchivingBuckets returns the buckets with an archive. It searches each view once, so detectors may call it.
func (e *Env) ArchivingBuckets(v *control.View) []*ais.Bucket {
	return selected(&e.archiving, v, func(b *ais.Bucket) bool { return b.Archive() != "" && !control.IsRemoved(b) })
}

type selection struct {
	view    *control.View
	buckets []*ais.Bucket
}

func selected(last *atomic.Pointer[selection], v *control.View, want func(*ais.Bucket) bool) []*ais.Bucket {
	if s := last.Load(); s != nil && s.view == v {
		return s.buckets
	}
	s := &selection{view: v}
	for _, b := range v.Buckets() {
		if want(b) {
			s.buckets = append(s.buckets, b)
		}
	}
	last.Store(s)
	return s.buckets
}

// forgetAfter is how long FirstSeen remembers a key that is not seen again.
const forgetAfter = time.Minute

type span struct{ first, last time.Time }

// FirstSeen returns since when a detector has kept finding the same thing. key must be comparable.
func (e *Env) FirstSeen(key any, now time.Time) time.Time {
	e.seen.Lock()
	defer e.seen.Unlock()
	s, known := e.seen.spans[key]
	if !known || now.Sub(s.last) > forgetAfter {
		s.first = now
		for other, o := range e.seen.spans {
			if now.Sub(o.last) > forgetAfter {
				delete(e.seen.spans, other)
			}
		}
	}
	if e.seen.spans == nil {
		e.seen.spans = map[any]span{}
	}
	e.seen.spans[key] = span{s.first, now}
	return s.first
}
