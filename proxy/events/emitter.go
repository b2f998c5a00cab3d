package events

import (
	"cmp"
	"context"
	"encoding/base64"
	"sync"
	"sync/atomic"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/cmap/nodestate"
	"github.com/ais/ais/internal/access"
	"github.com/ais/ais/internal/flow"
	"github.com/ais/ais/internal/notify"
	"github.com/ais/ais/mountpath/space"
	"github.com/ais/ais/proxy/events/watch"
)

// Buckets creates the outbox bucket. *control.Buckets is one.
type Buckets interface {
	Bucket(name string) (*ais.Bucket, error)
	CreateBucket(ctx context.Context, b ais.Bucket) (*ais.Bucket, error)
}

// Objects stores the outbox. *localstore.Store is one.
type Objects interface {
	PutWithoutEvent(context.Context, *ais.PutRequest) (*ais.Object, error)
	DeleteWithoutEvent(context.Context, *ais.DeleteRequest) error
}

// Emitter records the changes that this node makes as a home. It implements localstore.Events.
type Emitter struct {
	LastWrites *LastWrites

	state   *nodestate.State
	buckets Buckets
	journal *watch.Journal
	outbox  *notify.Outbox
	objects Objects
	cap     *backlogCap
	dropped *prometheus.CounterVec // by destination

	overdrawn   atomic.Int64              // events that took the space kept for deletes since the outbox last had room
	overdrawnAt atomic.Pointer[time.Time] // of the last; set before overdrawn
	waiting     atomic.Int64              // events of finished changes that could not be stored yet
}

// NewEmitter returns an emitter that stores events as objects.
func NewEmitter(state *nodestate.State, buckets Buckets, objects Objects, journal *watch.Journal, gauge Gauge) *Emitter {
	e := &Emitter{LastWrites: newLastWrites(state), state: state, buckets: buckets, journal: journal, objects: objects}
	e.cap = &backlogCap{Gauge: gauge, state: state, verdicts: map[string]verdict{}}
	e.dropped = prometheus.NewCounterVec(prometheus.CounterOpts{Name: "ais_events_dropped_total",
		Help: "Events that were dropped, because too many waited for the webhook or broker: those of reads, and all while the cluster is suspended."}, []string{"webhook"})
	e.outbox = notify.NewOutbox(notify.OutboxConfig{Node: state.Self(), Region: e.region, Bucket: e.outboxBucket, Here: e.isHome, Put: objects.PutWithoutEvent, Now: time.Now})
	return e
}

// Metrics exports the count of dropped events.
func (e *Emitter) Metrics() prometheus.Collector { return e.dropped }

// Durable reports whether a bucket has notification rules.
func (e *Emitter) Durable(b *ais.Bucket) bool { return b.Properties[notify.Property] != "" }

func (e *Emitter) wanted(b *ais.Bucket) bool { return e.Durable(b) || e.journal.Active() }

// Put records that an object was written.
func (e *Emitter) Put(ctx context.Context, r *ais.PutRequest, o *ais.Object) error {
	defer e.LastWrites.wrote(ctx, r.Bucket)
	if !e.wanted(r.Bucket) {
		return nil
	}
	return e.created(ctx, r.Bucket, notify.Created(putEvent(r), o))
}

func (e *Emitter) created(ctx context.Context, b *ais.Bucket, event notify.Event) error {
	e.journal.Add(b, event, time.Now())
	return e.emit(ctx, b, event)
}

func putEvent(r *ais.PutRequest) string {
	switch r.Origin {
	case ais.OriginPost:
		return notify.CreatedPost
	case ais.OriginCopy:
		return notify.CreatedCopy
	}
	return notify.CreatedPut
}

// Completed records that a multipart upload became an object.
func (e *Emitter) Completed(ctx context.Context, b *ais.Bucket, o *ais.Object) error {
	defer e.LastWrites.wrote(ctx, b)
	if !e.wanted(b) {
		return nil
	}
	return e.created(ctx, b, notify.Created(notify.CreatedComplete, o))
}

// Deleted records a delete for the bucket's rules.
func (e *Emitter) Deleted(ctx context.Context, r *ais.DeleteRequest, done ais.DeleteResult) error {
	if !e.Durable(r.Bucket) {
		return nil
	}
	return e.emit(ctx, r.Bucket, notify.Removed(r, done))
}

// Watched reports whether a client watches a bucket.
func (e *Emitter) Watched(b *ais.Bucket) bool { return e.journal.Watched(b, time.Now()) }

// CurrentDeleted records a delete for watchers. They mirror current objects, so an older version that has become
// current is a new object to them, and no removal.
func (e *Emitter) CurrentDeleted(r *ais.DeleteRequest, done ais.DeleteResult, now *ais.Object) {
	event := notify.Removed(r, done)
	if now != nil {
		event = notify.Created(notify.CreatedPut, now)
		event.Stamp = done.Modified
	}
	e.journal.Add(r.Bucket, event, time.Now())
}

// Accessed records a read. Watchers do not get it, nor does a destination that has reached the cap.
func (e *Emitter) Accessed(ctx context.Context, b *ais.Bucket, event notify.Event) error {
	return e.outbox.KeepFor(ctx, b, e.attributed(ctx, event), func(destination string) bool { return !e.drops(ctx, destination) })
}

// drops reports whether a destination has reached the cap, and then counts one event as dropped.
func (e *Emitter) drops(ctx context.Context, destination string) bool {
	reached := e.cap.reached(ctx, destination)
	if reached {
		e.dropped.WithLabelValues(destination).Inc()
	}
	return reached
}

// suspended reports whether the cluster sends no events, as after a restore. Nothing then empties the outbox, so the cap
// drops events instead of refusing uploads.
func (e *Emitter) suspended() bool { return e.state.Config().Get(control.RemoteReadOnly).Bool() }

// emit stores the event of an admitted change. An event that does not fit takes the space kept for deletes. The change has taken
// effect, so while this node is its home the event waits for a mountpath that is being reopened or has no block.
func (e *Emitter) emit(ctx context.Context, b *ais.Bucket, event notify.Event) error {
	event = e.attributed(ctx, event)
	overdraw := sync.OnceFunc(func() {
		e.overdrawnAt.Store(new(time.Now()))
		e.overdrawn.Add(1)
	})
	takes := func(destination string) bool { return !e.suspended() || !e.drops(ctx, destination) }
	keep := func() error {
		if err := e.outbox.KeepFor(space.Raise(ctx, space.Reclaim), b, event, takes); ais.NounOf(err) != ais.NounSpace {
			return err
		}
		overdraw()
		return e.outbox.KeepFor(space.Raise(ctx, space.System), b, event, takes)
	}
	err := keep()
	if !ais.IsKind(err, ais.Unavailable) {
		return err
	}
	e.waiting.Add(1)
	defer e.waiting.Add(-1)
	for end := time.Now().Add(roomPatience); err != nil && time.Now().Before(end); err = keep() {
		if e.state.Lease() != nil || !e.isHome(b, event.Object) || flow.Sleep(ctx, probePause) != nil {
			break
		}
	}
	return err
}

// attributed returns the event with the client that caused it.
func (e *Emitter) attributed(ctx context.Context, event notify.Event) notify.Event {
	event.By = watch.ByCluster
	if who, ok := watch.RequesterOf(ctx); ok {
		event.By, event.SourceIP, event.RequestID = who.Principal, who.SourceIP, who.RequestID
		event.HostID = base64.StdEncoding.EncodeToString([]byte(cmp.Or(who.Node, e.state.Self()).String())) // as in S3 replies
	}
	return event
}

func (e *Emitter) region() string { return e.state.Config().Get(control.S3Region).Text() }

func (e *Emitter) isHome(b *ais.Bucket, key string) bool {
	home, ok := e.state.Map().Home(e.state.Slot(b.ID, key))
	return ok && home == e.state.Self()
}

// outboxBucket returns the bucket of events, which is created for the first event.
func (e *Emitter) outboxBucket(ctx context.Context) (*ais.Bucket, error) {
	if b, ok := e.state.View().Bucket(notify.Bucket); ok {
		return b, nil
	}
	b, err := e.buckets.CreateBucket(ctx, ais.Bucket{Name: notify.Bucket, Owner: access.RootID, Region: e.region()})
	if ais.IsKind(err, ais.Exists) { // another write was first
		return e.buckets.Bucket(notify.Bucket)
	}
	return b, err
}
