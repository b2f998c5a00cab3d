package cutoff

import (
	"cmp"
	"context"
	"strconv"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/internal/flow"
	"github.com/ais/ais/xact/job"
)

// The parameters in which a job records its cutoff.
const (
	ParameterStamp  = "cutoff"
	ParameterSecond = "cutoff_second"
)

const statsAtOnce = 16

// ErrLater is the result for an object that was written after the cutoff. It is no failure.
var ErrLater = ais.Errorf(ais.NotFound, "the object was written after the request")

// Cutoff divides the objects of a bucket into those that existed at a request, and later ones.
type Cutoff struct {
	// Stamp is at or above the stamps of all earlier writes, and below those of all later ones. Its epoch does not count.
	Stamp ais.Stamp
	// Second is the last Unix second of the earlier objects. It decides in a cached bucket, or if Stamp is zero.
	Second int64
}

// Of returns the cutoff of a job. For what its parameters lack, the time of its request stands in.
func Of(x *control.Xaction) Cutoff {
	stamp, _ := ais.ParseVersionID(x.Parameters[ParameterStamp]) // each is zero if it is missing
	second, _ := strconv.ParseInt(x.Parameters[ParameterSecond], 10, 64)
	return Cutoff{Stamp: ais.Stamp(stamp), Second: cmp.Or(second, x.Created/1000)}
}

// Record stores the cutoff in the parameters of a new job.
func (c Cutoff) Record(x *control.Xaction) {
	if x.Parameters == nil {
		x.Parameters = map[string]string{}
	}
	x.Parameters[ParameterStamp] = ais.VersionID(c.Stamp).String()
	if c.Second != 0 {
		x.Parameters[ParameterSecond] = strconv.FormatInt(c.Second, 10)
	}
}

func (c Cutoff) condition(b *ais.Bucket) ais.Condition {
	if b.Cached() || c.Stamp.IsZero() {
		return ais.Condition{IfUnmodifiedSince: c.Second}
	}
	return ais.Condition{IfNotAfter: c.Stamp}
}

// Includes reports whether an object existed at the cutoff. Tags, archiving, repairs and conversions give an object a new
// Modified stamp, so Created counts too. In a paired bucket Created is above every cutoff, and Modified alone decides.
func (c Cutoff) Includes(b *ais.Bucket, o *ais.Object) bool {
	condition := c.condition(b)
	asCreated := *o
	asCreated.Modified = o.Created
	return condition.Check(o) == nil || condition.Check(&asCreated) == nil
}

// Store is where Delete finds and deletes objects.
type Store struct {
	Open      func(ctx context.Context, b *ais.Bucket, key string, v *ais.VersionID) (ais.ObjectReader, error)
	DeleteAll func(requests []*ais.DeleteRequest) []ais.DeleteOutcome
}

// StoreOf returns the store of a job.
func StoreOf(ctx context.Context, env *job.Env, t *job.Task) Store {
	return Store{Open: env.Objects.Open, DeleteAll: func(requests []*ais.DeleteRequest) []ais.DeleteOutcome {
		return env.Objects.DeleteFor(ctx, t.Pass(), requests)
	}}
}

// Delete deletes those current objects of some keys that the cutoff includes, and returns a result for each key.
//
// The home compares only the Modified stamp. So an object that it has refused is read, and if it has merely been changed,
// it is deleted on the condition that it is still the same. Usually no object is read.
func (c Cutoff) Delete(ctx context.Context, s Store, b *ais.Bucket, keys []string) []error {
	if len(keys) == 0 {
		return nil
	}
	condition := c.condition(b)
	requests := make([]*ais.DeleteRequest, len(keys))
	for i, key := range keys {
		requests[i] = &ais.DeleteRequest{Bucket: b, Name: key, Condition: condition}
	}
	outcomes := s.DeleteAll(requests)
	return flow.Map(len(keys), statsAtOnce, func(i int) error {
		switch err := outcomes[i].Err; {
		case !ais.IsKind(err, ais.Precondition) || job.General(err):
			return err
		case !condition.IfNotAfter.IsZero():
			return c.deleteChanged(ctx, s, b, keys[i], err)
		case ais.NounOf(err) == "If-Unmodified-Since":
			return ErrLater
		default:
			return err
		}
	})
}

// deleteChanged continues after a refusal. It returns that if the object has not changed, and so the condition was not its cause.
func (c Cutoff) deleteChanged(ctx context.Context, s Store, b *ais.Bucket, key string, refusal error) error {
	var tried ais.Stamp
	for ais.IsKind(refusal, ais.Precondition) && !job.General(refusal) {
		r, err := s.Open(ctx, b, key, nil)
		if ais.IsKind(err, ais.NotFound) && !job.General(err) {
			return ErrLater // and deleted since
		}
		if err != nil {
			return err
		}
		o := *r.Object()
		switch err := r.Close(); {
		case err != nil:
			return err
		case !c.Includes(b, &o):
			return ErrLater
		case o.Modified == tried:
			return refusal
		}
		tried = o.Modified
		refusal = s.DeleteAll([]*ais.DeleteRequest{{Bucket: b, Name: key, Condition: ais.Condition{IfNotAfter: tried}}})[0].Err
	}
	return refusal
}
