package notify

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/flow"
)

const (
	// A round begins with batches of trialSize. It gives up when so many fresh keys have failed in a row, or ten times as
	// many if they were refused.
	trialSize  = 100
	refusedMax = 10 * trialSize

	batchBytes   = 8 << 20
	eventSizeMax = 256 << 10 // bytes: a key and the metadata of an object, which JSON may expand sixfold
	readsAtOnce  = 32

	gatherPause = 100 * time.Millisecond // between rounds while events keep coming, so that they share listings and batches
)

// worker empties the outbox of one destination.
type worker struct {
	config    *SenderConfig
	name      string // of the destination
	publisher Publisher
	counts    *Counts
	holds     holds
}

// run polls the outbox until ctx ends.
func (w *worker) run(ctx context.Context) {
	defer w.publisher.Close()
	for {
		if w.hasEvents(ctx) {
			stop := background(ctx, w.keepCounting)
			w.drain(ctx)
			stop()
			w.counts.Waiting.Store(0)
			w.counts.failure.Store(nil)
		}
		if flow.Sleep(ctx, lookEvery) != nil {
			return
		}
	}
}

// outcome is what a round has found and done.
type outcome struct {
	idle   bool // no event waits
	more   bool // further events could be sent at once
	passed int  // events that the listing passed over
	sent   int
	down   bool  // the destination, or the outbox, takes nothing
	err    error // one of the failures
}

// drain repeats rounds until no event is left or ctx ends.
func (w *worker) drain(ctx context.Context) {
	w.holds = holds{}
	var backoff time.Duration
	for {
		o := w.round(ctx)
		if ctx.Err() != nil {
			return
		}
		w.report(o.err)
		if o.idle {
			return
		}
		listing := time.Duration(o.passed/ais.ListLimitMax) * countPause // bounds the load of passing over events
		var pause time.Duration
		switch {
		case o.down:
			pause = max(longer(backoff), listing)
		case o.sent == 0:
			pause = max(lookEvery, listing)
		case !o.more:
			pause = max(gatherPause, listing)
		}
		backoff = 0
		if o.down {
			backoff = pause
		}
		if flow.Sleep(ctx, pause) != nil {
			return
		}
	}
}

// report keeps the failure of the destination current, and logs its beginning and its end.
func (w *worker) report(err error) {
	old := w.counts.failure.Load()
	switch {
	case err != nil && old == nil:
		w.config.Log.Warn("cannot deliver events yet", "destination", w.name, "err", err)
		w.counts.failure.Store(&Failure{Since: time.Now(), Err: err})
	case err != nil:
		w.counts.failure.Store(&Failure{Since: old.Since, Err: err})
	case old != nil && len(w.holds) == 0:
		w.config.Log.Info("events are delivered again", "destination", w.name)
		w.counts.failure.Store(nil)
	}
}

// round sends one window.
func (w *worker) round(ctx context.Context) outcome {
	b, ok := w.config.Bucket()
	if !ok {
		return outcome{idle: true}
	}
	began := time.Now()
	first, err := w.list(ctx, b, began)
	if err != nil {
		return outcome{down: true, err: err}
	}
	if first.empty() {
		return outcome{idle: first.passed == 0, passed: first.passed}
	}
	second, err := w.list(ctx, b, began)
	if err != nil {
		return outcome{down: true, err: err}
	}
	// A key with many events gets further turns for a while, and then makes way for the keys of the next window.
	lastTurn := time.Now().Add(max(lookEvery, time.Since(began)))
	o := w.send(ctx, b, second.confirmed(first), lastTurn)
	o.more = o.more || second.full() || second.cut
	o.passed = second.passed
	return o
}

func (w *worker) list(ctx context.Context, b *ais.Bucket, now time.Time) (*window, error) {
	win := newWindow(w.holds, now)
	r := &ais.ListRequest{Bucket: b, Prefix: w.name + "/", Limit: ais.ListLimitMax}
	for !win.full() {
		page, err := w.config.List(ctx, r)
		if err != nil {
			return nil, fmt.Errorf("list bucket %s: %w", Bucket, err)
		}
		for i := range page.Entries {
			win.add(eventOf(&page.Entries[i]))
		}
		if !page.Truncated {
			w.holds.prune()
			break
		}
		r.After = page.Next
	}
	return win, nil
}

// send gives the lines their turns. An event leaves only when its predecessor is acknowledged and deleted, so not even a
// repeated event follows a later one.
func (w *worker) send(ctx context.Context, b *ais.Bucket, lines []*line, lastTurn time.Time) (o outcome) {
	limit := trialSize
	var failed, unavailable int // fresh keys since the last success
	for len(lines) > 0 {
		var batch []turn
		batch, lines = nextBatch(lines, limit)
		errs := w.deliver(ctx, b, batch)
		if ctx.Err() != nil {
			return o
		}
		now := time.Now()
		var interrupted []*line
		for i, t := range batch {
			if errors.Is(errs[i], ErrPending) { // the next round asks again
				continue
			}
			if errors.Is(errs[i], errInterrupted) {
				t.line.events = slices.Concat(t.unanswered, t.line.events)
				interrupted = append(interrupted, t.line)
				continue
			}
			if errs[i] == nil {
				o.sent += len(t.events)
				delete(w.holds, t.events[0].key)
				switch {
				case len(t.line.events) == 0:
				case now.Before(lastTurn):
					lines = append(lines, t.line)
				default:
					o.more = true
				}
				continue
			}
			o.err = errs[i]
			w.holds.fail(t.events[0].key, now)
			if t.line.fresh() {
				failed++
			}
			if t.line.fresh() && isOutage(errs[i]) {
				unavailable++
			}
		}
		lines = append(interrupted, lines...)
		if o.err != nil {
			w.report(o.err) // the round of a slow destination can take hours
		}
		if slices.Contains(errs, nil) {
			limit = BatchMax
			failed, unavailable = 0, 0
			continue
		}
		limit = trialSize
		o.down = unavailable >= trialSize || failed >= refusedMax
		if o.down || !batch[len(batch)-1].line.fresh() && slices.ContainsFunc(errs, isOutage) {
			return o // the remaining retries come first next time
		}
	}
	return o
}

func isFailure(err error) bool {
	return err != nil && !errors.Is(err, ErrPending) && !errors.Is(err, errInterrupted)
}

func isOutage(err error) bool { return isFailure(err) && !errors.Is(err, ErrRefused) }

// deliver publishes a batch and deletes what was acknowledged. It returns an error for each turn, and notes in the turn
// which events have neither succeeded nor failed.
func (w *worker) deliver(ctx context.Context, b *ais.Bucket, batch []turn) []error {
	var events []event
	var names []string
	var turnOf []int
	for i, t := range batch {
		for _, e := range t.events {
			events = append(events, e)
			names = append(names, e.name)
			turnOf = append(turnOf, i)
		}
	}
	errs := make([]error, len(batch))
	var deletes []*ais.DeleteRequest
	var deletedOf []int
	var failed int64
	for i, err := range w.publish(ctx, b, names) {
		t := turnOf[i]
		switch {
		case err == nil:
			deletes = append(deletes, &ais.DeleteRequest{Bucket: b, Name: names[i]})
			deletedOf = append(deletedOf, t)
		case isFailure(err):
			failed++
			errs[t] = fmt.Errorf("event %s: %w", names[i], err)
		default:
			batch[t].unanswered = append(batch[t].unanswered, events[i])
			errs[t] = cmp.Or(errs[t], err)
		}
	}
	w.counts.Sent.Add(int64(len(deletes)))
	if ctx.Err() != nil { // the others were canceled, and have not failed
		return errs
	}
	w.counts.Failed.Add(failed)
	for i, done := range w.config.Delete(ctx, deletes) {
		if done.Err != nil {
			errs[deletedOf[i]] = fmt.Errorf("delete event %s: %w", deletes[i].Name, done.Err)
		}
	}
	return errs
}

// publish returns an error for each event: nil if it was acknowledged, or is gone.
func (w *worker) publish(ctx context.Context, b *ais.Bucket, names []string) []error {
	bodies := make([][]byte, len(names))
	errs := flow.Map(len(names), readsAtOnce, func(i int) (err error) {
		bodies[i], err = w.read(ctx, b, names[i])
		return err
	})
	var messages []Message
	var indexOf []int
	for i, err := range errs {
		if err == nil {
			messages = append(messages, Message{ID: names[i], Body: bodies[i]})
			indexOf = append(indexOf, i)
		}
		if ais.IsKind(err, ais.NotFound) {
			errs[i] = nil
		}
	}
	if len(messages) > 0 {
		for i, err := range w.publisher.Publish(ctx, messages) {
			errs[indexOf[i]] = err
		}
	}
	return errs
}

func (w *worker) read(ctx context.Context, b *ais.Bucket, name string) ([]byte, error) {
	r, err := w.config.Open(ctx, b, name, nil)
	if err != nil {
		return nil, err
	}
	defer func() { _ = r.Close() }() // it was only read
	size := r.Object().Size
	if size > eventSizeMax {
		return nil, fmt.Errorf("%w: it has %d bytes", ErrRefused, size)
	}
	body := bytes.NewBuffer(make([]byte, 0, size))
	err = r.WriteRange(ctx, body, 0, size)
	return body.Bytes(), err
}
