package cli

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/plural"
)

// transfer moves one object.
type transfer struct {
	name    string // for messages
	do      func(ctx context.Context, moved *countingWriter) error
	kind    transferKind
	refused error  // if set, the transfer fails with it and does not run
	plan    action // what a dry run reports in place of running it
}

// transferKind says how a transfer counts in the summary.
type transferKind uint8

const (
	mainWork   transferKind = iota // objects and bytes
	deletion                       // by sync --delete
	cleanup                        // of a directory; not counted
	comparison                     // not counted; changes nothing, so a dry run does it too
)

// action is one line of a dry run.
type action struct {
	Action      string `json:"action"` // upload, download, copy, move or delete
	Source      string `json:"source,omitempty"`
	Destination string `json:"destination"`
	Size        int64  `json:"size"`
}

func (a action) String() string {
	if a.Source == "" {
		return a.Action + " " + printable(a.Destination)
	}
	return a.Action + " " + printable(a.Source) + " to " + printable(a.Destination)
}

// syncCounts is what sync adds to a summary.
type syncCounts struct {
	Unchanged int `json:"unchanged"`
	Deleted   int `json:"deleted"`
}

// batch runs transfers, a bounded number at once. One that fails is reported at once and does not stop the
// others, unless nothing has worked at all or the endpoint stays unreachable.
type batch struct {
	parallel int
	noun     string // for the count of failures; "transfers" if empty
	bar      *progressBar
	stderr   io.Writer
	dryRun   bool
	counts   *syncCounts    // nil unless the batch is a sync; guarded by mu
	pending  sync.WaitGroup // transfers that were added and have not ended

	mu struct {
		sync.Mutex
		done   int
		bytes  int64
		failed []failure
		// strikes counts the failures that are not due to one name.
		strikes int
		// unreached counts the failures to reach the endpoint since the last success.
		unreached int
		planned   []action
		// links and devices, which are not stored
		skipped []string
	}
}

// skip notes a file that is passed over.
func (b *batch) skip(path string) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.mu.skipped = append(b.mu.skipped, path)
}

func (b *batch) noteUnchanged() {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.counts.Unchanged++
}

// wait returns when all transfers added so far have ended, with an error if any has failed.
func (b *batch) wait() error {
	b.pending.Wait()
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.failures()
}

// failures sums up the failed transfers. The caller holds mu.
func (b *batch) failures() error {
	if len(b.mu.failed) == 0 {
		return nil
	}
	all := len(b.mu.failed) + b.mu.done
	if b.counts != nil {
		all += b.counts.Deleted
	}
	return ais.Errorf(ais.KindOf(b.mu.failed[0].err), "%d of %d %s failed", len(b.mu.failed), all, cmp.Or(b.noun, "transfers"))
}

// failure is a transfer that did not work.
type failure struct {
	Name  string `json:"name"`
	Error string `json:"error"`
	err   error
}

// hopeless is how many transfers may fail before any has worked.
const hopeless = 8

// unreachableError ends a batch whose endpoint no longer answers. It wraps the last failure.
type unreachableError struct{ error }

func (e unreachableError) Unwrap() error { return e.error }

// run hands the transfers that produce makes to the workers, and returns when all have ended. The
// error is that of produce, or of ctx; or says that transfers failed.
func (b *batch) run(ctx context.Context, produce func(ctx context.Context, add func(transfer) error) error) error {
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	queue := make(chan transfer) // no buffer: produce waits for a free worker
	var workers sync.WaitGroup
	for range b.parallel {
		workers.Go(func() {
			for t := range queue {
				if err := b.runOne(ctx, t); err != nil {
					cancel(err)
				}
				b.pending.Done()
			}
		})
	}
	err := produce(ctx, func(t transfer) error {
		b.pending.Add(1)
		select {
		case queue <- t:
			return nil
		case <-ctx.Done():
			b.pending.Done()
			return context.Cause(ctx)
		}
	})
	close(queue)
	workers.Wait()
	if cause := context.Cause(ctx); cause != nil {
		return cause
	}
	return err
}

// runOne runs a transfer; its error ends the batch.
func (b *batch) runOne(ctx context.Context, t transfer) error {
	if ctx.Err() != nil {
		return nil
	}
	count := &countingWriter{bar: b.bar}
	planned := b.dryRun && t.kind != comparison
	err := t.refused
	switch {
	case err != nil:
	case planned:
		count.n = t.plan.Size
	default:
		err = t.do(ctx, count)
	}
	if ctx.Err() != nil && err != nil {
		return nil // interrupted, which is said once
	}
	b.mu.Lock()
	defer b.mu.Unlock()
	if err == nil {
		b.mu.unreached = 0
		if planned {
			b.mu.planned = append(b.mu.planned, t.plan)
		}
		switch t.kind {
		case mainWork:
			b.mu.done++
			b.mu.bytes += count.n
		case deletion:
			b.counts.Deleted++
		}
		return nil
	}
	b.mu.failed = append(b.mu.failed, failure{Name: t.name, Error: err.Error(), err: err})
	notice(b.bar.above(b.stderr), "%s: %s", printable(t.name), oneLine(err))
	if isUnreachable(err) {
		// One broken connection per worker is not enough: the next attempts must fail too.
		if b.mu.unreached++; b.mu.unreached >= max(hopeless, 2*b.parallel) {
			return unreachableError{err}
		}
	}
	if t.refused != nil || errors.Is(err, errSizeChanged) || ais.NounOf(err) == ais.NounName || ais.NounOf(err) == ais.NounLock {
		return nil // this says nothing about the other objects
	}
	if b.mu.strikes++; b.mu.done == 0 && b.mu.strikes >= hopeless && (b.counts == nil || *b.counts == syncCounts{}) {
		return ais.Errorf(ais.KindOf(err), "the first %d %s have all failed, the last with: %w", hopeless, cmp.Or(b.noun, "transfers"), oneLine(err))
	}
	return nil
}

// runBatch runs the transfers that produce makes, with a progress bar, and reports at the end.
func runBatch(ctx context.Context, s Surroundings, g *globals, parallel int, title, verb string,
	produce func(context.Context, *batch, func(transfer) error) error) error {
	if parallel < 1 {
		return usagef("--parallel %d: use 1 or more", parallel)
	}
	b := &batch{parallel: parallel, bar: newProgress(s.Stderr, g, title), stderr: s.Stderr}
	began := time.Now()
	err := b.run(ctx, func(ctx context.Context, add func(transfer) error) error { return produce(ctx, b, add) })
	return b.finish(s.Stdout, g, title, verb, began, oneLine(err))
}

// runSingle runs one transfer, whose error is that of the command.
func runSingle(ctx context.Context, s Surroundings, g *globals, title, done string, make func(*batch) transfer) error {
	b := &batch{bar: newProgress(s.Stderr, g, title), stderr: s.Stderr}
	began := time.Now()
	count := &countingWriter{bar: b.bar}
	err := make(b).do(ctx, count)
	b.bar.stop()
	switch {
	case ctx.Err() != nil:
		return ctx.Err()
	case err != nil:
		return oneLine(err)
	case g.json:
		return printJSON(s.Stdout, summary{Objects: 1, Bytes: count.n, Seconds: time.Since(began).Seconds()})
	}
	notice(s.Stdout, "%s %s", g.units.size(count.n), printable(done))
	return nil
}

// countingWriter counts what passes, and moves the bar.
type countingWriter struct {
	n   int64
	bar *progressBar
	// sized is called once with the size of a single transfer, when it becomes known. It may be nil.
	sized func(int64)
}

func (w *countingWriter) setSize(n int64) {
	if w.sized != nil {
		w.sized(n)
		w.sized = nil
	}
}

func (w *countingWriter) Write(p []byte) (int, error) {
	w.add(int64(len(p)))
	return len(p), nil
}

func (w *countingWriter) add(n int64) {
	w.n += n
	w.bar.add(n)
}

// summary is what a batch did.
type summary struct {
	Objects int       `json:"objects"`
	Bytes   int64     `json:"bytes"`
	Seconds float64   `json:"seconds"`
	Skipped []string  `json:"skipped,omitempty"` // links and devices, which are not stored
	Failed  []failure `json:"failed,omitempty"`
	*syncCounts
	DryRun  bool     `json:"dry_run,omitempty"`
	Actions []action `json:"actions,omitempty"` // of a dry run
}

// finish prints what the batch did, and gives the error with which the command ends.
func (b *batch) finish(w io.Writer, g *globals, title, verb string, began time.Time, err error) error {
	b.bar.stop()
	b.mu.Lock()
	defer b.mu.Unlock()
	slices.SortFunc(b.mu.failed, func(x, y failure) int { return strings.Compare(x.Name, y.Name) })
	s := summary{Objects: b.mu.done, Bytes: b.mu.bytes, Seconds: time.Since(began).Seconds(), Skipped: b.mu.skipped, Failed: b.mu.failed,
		syncCounts: b.counts, DryRun: b.dryRun, Actions: b.mu.planned}
	slices.SortFunc(s.Actions, func(x, y action) int { return strings.Compare(x.Destination, y.Destination) })
	if g.json {
		err = errors.Join(printJSON(w, s), err)
	} else {
		for _, name := range s.Skipped {
			fmt.Fprintf(b.stderr, "%s: skipped: not a regular file\n", printable(name))
		}
		s.print(w, g.units, title, verb)
	}
	if err == nil {
		err = b.failures()
	}
	return err
}

func (s *summary) print(w io.Writer, u units, verb, verbPast string) {
	for _, a := range s.Actions {
		notice(w, "%s", a)
	}
	took := time.Duration(s.Seconds * float64(time.Second)).Round(10 * time.Millisecond)
	objects := plural.Of(int64(s.Objects), "object")
	line, deleted := fmt.Sprintf("%s %s, %s in %s", verbPast, objects, u.size(s.Bytes), took), "deleted"
	if s.DryRun {
		line, deleted = fmt.Sprintf("dry run: would %s %s, %s", verb, objects, u.size(s.Bytes)), "to delete"
	}
	if s.syncCounts != nil {
		line += fmt.Sprintf("; %d unchanged, %d %s", s.Unchanged, s.Deleted, deleted)
	}
	notice(w, "%s", line)
}
