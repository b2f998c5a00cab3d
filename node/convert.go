package node

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/control"
	"github.com/ais/ais/internal/catchup"
	"github.com/ais/ais/runner"
	"github.com/ais/ais/transport"
	"github.com/ais/ais/xact"
)

// routeConvert takes a convertOrder and returns a convertResult.
const routeConvert = "/target/convert"

const (
	convertAgain    = 200 * time.Millisecond // the pause after a round without progress
	convertPatience = 30 * time.Second       // without progress for this long, the run fails and is retried
	convertSlots    = 8192                   // slots between two checkpoints
	convertPriority = rebuildPriority / 2
	// recodeEvery is how many bytes may be turned into plain copies before they are erasure-coded again.
	recodeEvery = 4 << 30
)

// convertOrder asks a target for one turn of work. An order without work only confirms the control index.
type convertOrder struct {
	Pass    xact.Pass        `json:"pass"`
	Index   ais.ControlIndex `json:"index"`
	Bucket  ais.BucketID     `json:"bucket"`
	Rewrite []byte           `json:"rewrite,omitempty"` // ais.SlotSet.AppendTo
	Unpack  bool             `json:"unpack,omitempty"`
}

type convertResult struct {
	Done    []byte `json:"done,omitempty"` // of the slots to rewrite
	More    bool   `json:"more,omitempty"` // something was unpacked, and more may be left
	Objects int64  `json:"objects"`
	Bytes   int64  `json:"bytes"`
	Error   string `json:"error,omitempty"` // of a part of the work
}

// conversions finds the buckets whose stored data does not follow their policy yet.
func conversions(v *control.View, now time.Time) (found []xact.Candidate) {
	for _, b := range v.Buckets() {
		if !b.Deleting && v.Converting(b) {
			found = append(found, xact.Candidate{Kind: xact.Convert, Scope: control.XactionScope{Bucket: b.ID}, Priority: convertPriority,
				Reason: "its policy is now " + v.FullPolicy(b.Policy), Detected: now.UnixMilli()})
		}
	}
	return found
}

// awaitConvertJob briefly waits for the scheduler, so that the caller of a policy change finds its job.
func (n *node) awaitConvertJob(ctx context.Context, b *ais.Bucket) {
	if h := n.replica.View().CopyHistories()[b.ID]; h == nil || h.Pending != b.Revision {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, catchup.Patience)
	defer cancel()
	_ = n.await(ctx, func(v *control.View) bool { // if all runners are busy, the job starts later
		return !v.Converting(b) || slices.ContainsFunc(v.Xactions(), func(x *control.Xaction) bool {
			return x.Kind == xact.Convert && x.Scope.Bucket == b.ID && !x.State.Finished()
		})
	})
}

// conversion is one run of a job that applies a policy change. Every step may be repeated, also by two jobs at once.
type conversion struct {
	n      *node
	task   *runner.Task
	at     string // the checkpoint
	bucket ais.BucketID
	change ais.ControlIndex // see ais.CopyHistory.Pending
	recode bool             // the data was erasure-coded, and is to be again
	silent bool             // it is part of an ec job, whose progress counts other things

	objects, bytes, recoded int64 // done in this run
}

// convert does a job of that kind. If the policy changes again meanwhile, it goes on to the new one.
func (n *node) convert(ctx context.Context, t *runner.Task) error {
	for {
		view := n.replica.View()
		b, ok := view.BucketByID(t.Job.Scope.Bucket)
		if !ok || !view.Converting(b) {
			return nil
		}
		if view.FullPolicy(b.Policy) != b.Policy {
			if _, err := n.buckets.UpdateBucket(ctx, *b); err != nil && !ais.IsKind(err, ais.Precondition) {
				return err
			}
			continue
		}
		h := view.CopyHistories()[b.ID]
		c := conversion{n: n, task: t, at: t.At, bucket: b.ID, change: h.Pending, recode: h.Recode && view.Policy(b).Data > 0, silent: t.Job.Kind != xact.Convert}
		if err := c.run(ctx, h.Rewriting()); err != nil && (ctx.Err() != nil || c.pending()) {
			return err
		}
	}
}

func (c *conversion) pending() bool {
	h := c.n.replica.View().CopyHistories()[c.bucket]
	return h != nil && h.Pending == c.change
}

func (c *conversion) run(ctx context.Context, rewrite bool) error {
	if rewrite {
		if err := c.rewrite(ctx); err != nil {
			return err
		}
	}
	err := c.repeat(ctx, func() (bool, error) {
		results, err := c.round(ctx, convertOrder{Unpack: true})
		done := err == nil && !slices.ContainsFunc(results, func(r convertResult) bool { return r.More })
		return done, cmp.Or(err, c.encode(ctx, 0, recodeEvery))
	})
	if err == nil {
		err = c.encode(ctx, 0, 0)
	}
	if err != nil {
		return err
	}
	return c.record(ctx, control.ConvertFinished)
}

func (c *conversion) rewrite(ctx context.Context) error {
	// No replica may serve reads by the old count once records are written to fewer replicas.
	err := c.repeat(ctx, func() (bool, error) {
		_, err := c.round(ctx, convertOrder{})
		return err == nil, err
	})
	if err == nil {
		err = c.record(ctx, control.ConvertSwitch)
	}
	var change ais.ControlIndex
	first := 0
	if _, e := fmt.Sscanf(c.at, "%d:%d", &change, &first); e != nil || change != c.change {
		first = 0
	}
	for from := first; from < ais.Slots && err == nil; from += convertSlots {
		end := from + convertSlots
		if err = c.rewriteSlots(ctx, from, end); err != nil {
			break
		}
		c.at = fmt.Sprintf("%d:%d", c.change, end)
		if c.task.Reached(c.at); !c.silent { // keys are spread evenly over the slots
			c.task.Expect(c.objects*ais.Slots/int64(end-first), c.bytes*ais.Slots/int64(end-first))
		}
		err = c.encode(ctx, end, recodeEvery)
	}
	if err != nil {
		return err
	}
	return c.record(ctx, control.ConvertRewritten)
}

func (c *conversion) rewriteSlots(ctx context.Context, from, end int) error {
	var left ais.SlotSet
	for slot := from; slot < end; slot++ {
		left.Add(ais.Slot(slot))
	}
	return c.repeat(ctx, func() (bool, error) {
		results, err := c.round(ctx, convertOrder{Rewrite: left.AppendTo(nil)})
		for _, r := range results {
			if done, e := ais.ReadSlotSet(r.Done); e == nil {
				for slot := range done.All() {
					left.Remove(slot)
				}
			}
		}
		return left.Count() == 0, err // without an error the other slots wait for a takeover or a backfill
	})
}

// encode erasure-codes the slots below a number (0: all) if at least so many bytes have become plain copies. If the
// cluster cannot take coded sets now, a later ec job does it.
func (c *conversion) encode(ctx context.Context, below int, least int64) error {
	if !c.recode || c.bytes-c.recoded < least || c.silent && least == 0 {
		return nil
	}
	c.recoded = c.bytes
	err := c.n.packHomes(ctx, c.task, packOrder{Below: below, Round: fmt.Sprint(c.change, below, c.bytes), optional: true})
	if ais.IsKind(err, ais.Precondition) {
		return nil
	}
	return err
}

func (c *conversion) record(ctx context.Context, step control.ConvertStep) error {
	at, _, err := c.n.replica.Propose(ctx, control.BucketConvert{ID: c.bucket, Change: c.change, Step: step})
	return cmp.Or(c.n.reach(ctx, at), err)
}

// repeat calls step until it is done, the change is superseded, or it has failed without progress for a while.
func (c *conversion) repeat(ctx context.Context, step func() (done bool, err error)) error {
	for since := time.Now(); c.pending(); {
		before := c.objects + c.bytes
		done, err := step()
		switch {
		case done:
			return nil
		case c.objects+c.bytes > before:
			since = time.Now()
			continue
		case err == nil:
			since = time.Now()
		case time.Since(since) > convertPatience:
			return err
		}
		if err := wait(ctx, convertAgain); err != nil {
			return err
		}
	}
	return ais.Errorf(ais.StaleMap, "the policy change is no longer pending")
}

// round sends an order to all targets that may serve, and returns their results and the first error.
func (c *conversion) round(ctx context.Context, order convertOrder) ([]convertResult, error) {
	view := c.n.replica.View()
	order.Pass, order.Index, order.Bucket = c.task.Pass(), view.Index(), c.bucket
	work := order.Unpack || order.Rewrite != nil
	targets := slices.DeleteFunc(view.Map().Targets(), func(n *cmap.Node) bool { return n.Still() || work && n.State != cmap.Alive })
	results, errs := make([]convertResult, len(targets)), make([]error, len(targets))
	ctx, cancel := context.WithCancel(ctx)
	var calls, watch sync.WaitGroup
	for i, t := range targets {
		calls.Go(func() {
			if t.ID == c.n.record.Node {
				results[i], errs[i] = c.n.convertHere(ctx, &order)
			} else {
				errs[i] = c.n.question(ctx, t.ID, routeConvert, order, &results[i])
			}
		})
	}
	watch.Go(func() { // one large object can take hours, but a call to a node that has failed must end
		for wait(ctx, time.Second) == nil {
			c.task.Reached(c.at)
			now := c.n.replica.View().Map()
			if slices.ContainsFunc(targets, func(t *cmap.Node) bool { n, ok := now.Node(t.ID); return !ok || n.Still() }) {
				cancel()
			}
		}
	})
	calls.Wait()
	cancel()
	watch.Wait()
	for i, r := range results {
		if c.objects, c.bytes = c.objects+r.Objects, c.bytes+r.Bytes; !c.silent {
			c.task.Done(r.Objects, r.Bytes)
		}
		if r.Error != "" {
			errs[i] = ais.Errorf(ais.Unavailable, "node %s: %s", targets[i].ID, r.Error)
		}
	}
	return results, cmp.Or(errs...)
}

func (n *node) convertHere(ctx context.Context, o *convertOrder) (r convertResult, err error) {
	t, err := n.holds()
	if err = cmp.Or(err, n.reach(ctx, o.Index)); err != nil {
		return r, err
	}
	ctx, leave, err := n.guard.Load().Enter(ctx, o.Pass)
	if err != nil {
		return r, err
	}
	defer leave()
	view := n.replica.View()
	b, ok := view.BucketByID(o.Bucket)
	if !ok {
		return r, ais.NounErrorf(ais.NotFound, ais.NounBucket, "the bucket does not exist any more")
	}
	if o.Unpack {
		r.Bytes, r.More, err = t.Unpack(ctx, b.ID, view.Policy(b))
		return r, err
	}
	slots, err := ais.ReadSlotSet(o.Rewrite)
	if err != nil {
		return r, err
	}
	done, err := t.Rewrite(ctx, b, slots)
	if r.Done, r.Objects, r.Bytes = done.Done.AppendTo(nil), done.Objects, done.Bytes; err != nil {
		r.Error = err.Error()
	}
	return r, nil
}

func (n *node) serveConvert(ctx context.Context, _ transport.Peer, request []byte) ([]byte, error) {
	var o convertOrder
	if err := json.Unmarshal(request, &o); err != nil {
		return nil, ais.Errorf(ais.Invalid, "%s: %w", routeConvert, err)
	}
	r, err := n.convertHere(ctx, &o)
	if err != nil {
		return nil, err
	}
	return json.Marshal(r)
}
