package convert

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/internal/flow"
	"github.com/ais/ais/xact/job"
	"github.com/ais/ais/xact/pack"
)

const (
	idleAgain       = 200 * time.Millisecond // the pause after a round without progress
	patience        = 30 * time.Second       // without progress for this long, the run fails and is retried
	checkpointSlots = ais.Slots / 8          // slots between two checkpoints
	// recodeEvery is how many bytes may be turned into plain copies before they are erasure-coded again.
	recodeEvery = 4 << 30
)

// conversion is one run of a job that applies a policy change. Every step may be repeated, also by two jobs at once.
type conversion struct {
	coder  pack.Coder
	env    *job.Env
	task   *job.Task
	at     string // the checkpoint
	bucket ais.BucketID
	change ais.ControlIndex // see ais.CopyHistory.Pending
	coded  bool             // the new policy has erasure coding
	recode bool             // the data was erasure-coded, and is to be again
	silent bool             // it is part of an ec job, whose progress counts other things
	meter  *meter           // nil if the progress is not measured

	objects, bytes, recoded int64 // done in this run
	cramped                 bool  // rewriting has run out of space in this run
}

func (c *conversion) pending() bool {
	h := c.env.State.View().CopyHistories()[c.bucket]
	return h != nil && h.Pending == c.change
}

func (c *conversion) run(ctx context.Context, rewrite bool) error {
	if rewrite {
		if err := c.rewrite(ctx); err != nil {
			return err
		}
	}
	err := c.repeat(ctx, func() (bool, error) {
		results, err := c.round(ctx, order{Replace: true})
		if errors.Is(err, pack.ErrCannotFree) && !c.coded && !more(results) {
			return true, nil // each store copies its records out below, and the sets are freed later
		}
		return err == nil && !more(results), err
	})
	if err == nil { // this finds nothing, unless a node is away
		err = c.repeat(ctx, func() (bool, error) {
			results, err := c.round(ctx, order{Unpack: true})
			return err == nil && !more(results), cmp.Or(err, c.encode(ctx, 0, recodeEvery))
		})
	}
	if err == nil {
		err = c.encode(ctx, 0, 0)
	}
	if err != nil {
		return err
	}
	return c.record(ctx, control.ConvertFinished)
}

func more(results []result) bool {
	return slices.ContainsFunc(results, func(r result) bool { return r.More })
}

func (c *conversion) rewrite(ctx context.Context) error {
	// No replica may serve reads by the old count once records are written to fewer replicas.
	err := c.repeat(ctx, func() (bool, error) {
		_, err := c.round(ctx, order{})
		return err == nil, err
	})
	if err == nil {
		err = c.record(ctx, control.ConvertSwitch)
	}
	for from := c.firstSlot(); from < ais.Slots && err == nil; from += checkpointSlots {
		end := from + checkpointSlots
		if err = c.rewriteSlots(ctx, from, end); err != nil {
			break
		}
		c.at = fmt.Sprintf("%d:%d", c.change, end)
		c.task.Reached(c.at)
		err = c.encode(ctx, end, recodeEvery)
	}
	if err != nil {
		return err
	}
	return c.record(ctx, control.ConvertRewritten)
}

// firstSlot returns the slot at which the checkpoint resumes the rewriting.
func (c *conversion) firstSlot() (slot int) {
	var change ais.ControlIndex
	if _, err := fmt.Sscanf(c.at, "%d:%d", &change, &slot); err != nil || change != c.change {
		return 0
	}
	return slot
}

func (c *conversion) rewriteSlots(ctx context.Context, from, end int) error {
	var left ais.SlotSet
	for slot := from; slot < end; slot++ {
		left.Add(ais.Slot(slot))
	}
	return c.repeat(ctx, func() (bool, error) {
		results, err := c.round(ctx, order{Rewrite: left.AppendTo(nil)})
		for _, r := range results {
			if done, e := ais.ReadSlotSet(r.Done); e == nil {
				for slot := range done.All() {
					left.Remove(slot)
				}
			}
		}
		if ais.IsKind(err, ais.Exhausted) {
			err = cmp.Or(c.makeRoom(ctx), err)
		}
		return left.Count() == 0, err // without an error the other slots wait for a takeover or a backfill
	})
}

// encode erasure-codes the slots below a number (0: all) if at least so many bytes have become plain copies. If the
// cluster cannot take coded sets now, a later ec job does it.
func (c *conversion) encode(ctx context.Context, below int, least int64) error {
	if !c.recode && !c.cramped || c.bytes-c.recoded < least || c.silent && least == 0 {
		return nil
	}
	return c.encodeNow(ctx, below)
}

// makeRoom erasure-codes the whole bucket, so that vacuum can remove its copies. Entries that are not rewritten yet keep
// the copies that they have, and small objects among them are encoded a second time later. An ec job leaves this to the
// convert job that runs beside it, or both would encode the same records.
func (c *conversion) makeRoom(ctx context.Context) error {
	if !c.coded || c.silent || c.cramped && c.bytes == c.recoded {
		return nil
	}
	c.cramped = true
	return c.encodeNow(ctx, 0)
}

func (c *conversion) encodeNow(ctx context.Context, below int) error {
	c.recoded = c.bytes
	err := pack.Pass{Coder: c.coder, Bucket: c.bucket, Below: below, Round: fmt.Sprint(c.change, below, c.bytes), Optional: true,
		Uncounted: c.meter != nil, At: c.at}.Run(ctx, c.env, c.task)
	if ais.IsKind(err, ais.Precondition) {
		return nil
	}
	return err
}

func (c *conversion) record(ctx context.Context, step control.ConvertStep) error {
	return c.env.Propose(ctx, control.BucketConvert{ID: c.bucket, Change: c.change, Step: step})
}

// repeat calls step until it is done, the change is superseded, or it has failed without progress for a while.
// It waits longer for space and for absent nodes, and says so.
func (c *conversion) repeat(ctx context.Context, step func() (done bool, err error)) error {
	for since := time.Now(); c.pending(); {
		before := c.objects + c.bytes
		done, err := step()
		waits, pause := ais.IsKind(err, ais.Exhausted) || errors.Is(err, pack.ErrCannotFree), func() error { return flow.Sleep(ctx, idleAgain) }
		switch {
		case done:
			return nil
		case c.objects+c.bytes > before:
			since = time.Now()
			continue
		case err == nil:
			since = time.Now()
		case waits && time.Since(since) < pack.SpacePatience:
			pause = func() error { return c.task.Wait(ctx, err) }
		case time.Since(since) > patience:
			return err
		}
		if err := pause(); err != nil {
			return err
		}
	}
	return ais.Errorf(ais.StaleMap, "the policy change is no longer pending")
}

// round sends an order to all targets that may serve, and returns their results and the first error.
func (c *conversion) round(ctx context.Context, o order) ([]result, error) {
	view, pass := c.env.State.View(), c.task.Pass()
	o.Job, o.Token, o.Index, o.Bucket = pass.Job, pass.Token, uint64(view.Index()), uint64(c.bucket)
	work := o.Unpack || o.Replace || o.Rewrite != nil
	var targets []ais.NodeID
	for _, n := range view.Map().Targets() {
		if !n.Still() && (!work || n.State == cmap.Alive) {
			targets = append(targets, n.ID)
		}
	}
	results, errs := make([]result, len(targets)), make([]error, len(targets))
	err := c.env.WhileUp(ctx, c.task, targets, func(ctx context.Context) error { // one large object can take hours
		flow.All(flow.Unlimited, targets, func(i int, id ais.NodeID) {
			if results[i], errs[i] = turn.Call(ctx, c.env.Peers, id, o); results[i].Error != "" {
				errs[i] = results[i].err(id)
			}
		})
		return cmp.Or(errs...)
	})
	for _, r := range results {
		c.count(o, r)
	}
	return results, err
}

func (c *conversion) count(o order, r result) {
	c.objects += r.Objects
	c.bytes += r.Bytes
	switch {
	case c.silent:
	case c.meter == nil:
		c.task.Done(r.Objects, r.Bytes)
	case o.Rewrite != nil:
		c.task.Done(r.Objects, 0)
		c.meter.rewritten.Add(r.Bytes)
	default:
		c.task.Pulse()
	}
}

// err restores the error of a result.
func (r *result) err(from ais.NodeID) error {
	switch {
	case r.Full:
		return ais.Errorf(ais.Exhausted, "not enough space: node %s: %s", from, r.Error)
	case r.Blocked:
		return ais.Errorf(ais.Unavailable, "%w%s", pack.ErrCannotFree, strings.TrimPrefix(r.Error, pack.ErrCannotFree.Error()))
	}
	return ais.Errorf(ais.Unavailable, "node %s: %s", from, r.Error)
}
