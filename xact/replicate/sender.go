package replicate

import (
	"cmp"
	"context"
	"net/http/httptrace"
	"sync"
	"sync/atomic"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/flow"
	"github.com/ais/ais/internal/rpc"
	"github.com/ais/ais/xact/job"
	"github.com/ais/ais/xact/remote"
)

const (
	workers       = 32 // of one order; the remote's client bounds their bytes in flight
	pairedWorkers = 64 // each holds at most an inline object
	probeEvery    = time.Second
	largeMin      = 4 << 20
)

// nounDeferred marks a key with a large object, which an order with Defer has not sent.
const nounDeferred ais.Noun = "deferred"

var sendCall = rpc.Method[order, report]{Path: "/replicate/send", Rule: rpc.Rule{MaxBytes: 4 << 20, InFlight: 1024}}

func (n Needs) routes(env *job.Env) []rpc.Route {
	return []rpc.Route{sendCall.Handle(func(ctx context.Context, _ ais.NodeID, o order) (done report, err error) {
		if err := env.Reach(ctx, ais.ControlIndex(o.Index)); err != nil {
			return done, err
		}
		err = env.Under(ctx, job.Pass{Job: o.Job, Token: o.Token}, func(ctx context.Context) error {
			done = n.carryOut(ctx, env, o)
			return nil
		})
		return done, err
	})}
}

// sender carries out one order. It is safe for concurrent use.
type sender struct {
	Needs
	order
	env    *job.Env
	bucket *ais.Bucket
	to     destination

	objects, bytes, unanswered atomic.Int64
	exists                     sync.Map // of a key, to a func() (bool, error) that asks once
}

func (n Needs) newSender(ctx context.Context, env *job.Env, o order) (_ *sender, err error) {
	s := &sender{Needs: n, order: o, env: env}
	if s.bucket, err = env.Bucket(ais.BucketID(o.Bucket)); err != nil {
		return nil, err
	}
	if err := s.checkBound(); err != nil {
		return nil, err
	}
	s.to, err = n.destination(ctx, s.bucket)
	s.to = s.to.vouching(env.State.View(), s.bucket)
	s.to.literal = sync.OnceValues(func() (bool, error) { return s.to.probeLiteral(ctx) })
	s.to.trace = &httptrace.ClientTrace{WroteHeaders: func() { s.unanswered.Add(1) }, GotFirstResponseByte: func() { s.unanswered.Add(-1) }}
	return s, err
}

func (n Needs) destination(ctx context.Context, b *ais.Bucket) (d destination, err error) {
	if d.at, err = remote.ParseLocation(b.ReplicatesTo()); err != nil {
		return d, err
	}
	c, err := n.Remote(ctx, d.at.Remote)
	d.Bucket = c.Bucket(d.at.Bucket)
	return d, err
}

func (s *sender) checkBound() error { return checkBound(s.env, s.bucket, ais.ControlIndex(s.Bound)) }

func (n Needs) carryOut(ctx context.Context, env *job.Env, o order) report {
	s, err := n.newSender(ctx, env, o)
	if err != nil {
		return report{Failure: outcomeOf(err)}
	}
	send, limit := s.sync, workers
	if o.Peer != 0 {
		send, limit = s.paired().sync, pairedWorkers
	}
	outcomes, err := s.each(ctx, len(o.Items), limit, func(ctx context.Context, i int) error { return send(ctx, o.Items[i]) })
	done := report{Failure: outcomeOf(err), Objects: s.objects.Load(), Bytes: s.bytes.Load(), Doubt: s.unanswered.Load() > 0}
	for _, err := range outcomes {
		done.Outcomes = append(done.Outcomes, outcomeOf(err))
	}
	return done
}

// each calls do for count keys, several at a time. No error of one key says whether the others would fail too, so a
// failure is followed by a probe of the destination. Only if that fails does the batch end with an error.
func (s *sender) each(ctx context.Context, count, limit int, do func(context.Context, int) error) ([]error, error) {
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	var probe struct {
		sync.Mutex
		last time.Time
	}
	outcomes := flow.Map(count, limit, func(i int) error {
		if err := cmp.Or(context.Cause(ctx), s.checkBound()); err != nil {
			cancel(err)
			return err
		}
		outcome := do(ctx, i)
		if noun := ais.NounOf(outcome); outcome == nil || noun == nounSkipped || noun == nounDeferred {
			return outcome
		}
		probe.Lock()
		defer probe.Unlock()
		if time.Since(probe.last) >= probeEvery {
			if err := s.to.probe(ctx, s.bucket); err != nil {
				cancel(err)
			}
			probe.last = time.Now()
		}
		return outcome
	})
	return outcomes, context.Cause(ctx)
}

// mayUpload returns nil if the bytes of a version can be sent now.
func (s *sender) mayUpload(o *ais.Object) error {
	switch {
	case o.Attributes.Archive.IsStub():
		return skip("it was archived before it was copied: restore it")
	case s.Defer && o.Size >= largeMin:
		return ais.NounErrorf(ais.Unavailable, nounDeferred, "it is large")
	}
	return nil
}

func (s *sender) pace(ctx context.Context, bytes int64) error {
	return cmp.Or(s.checkBound(), s.env.Transfer(ctx, nil, bytes))
}

func (s *sender) sent(bytes int64) {
	s.objects.Add(1)
	s.bytes.Add(bytes)
}

func outcomeOf(err error) outcome {
	if err == nil {
		return outcome{}
	}
	return outcome{uint8(ais.KindOf(err)), string(ais.NounOf(err)), cmp.Or(reason(err), "unknown error")}
}

func (o outcome) err() error {
	if o.Text == "" {
		return nil
	}
	return ais.NounErrorf(ais.Kind(o.Kind), ais.Noun(o.Noun), "%s", o.Text)
}
