package hedge

import (
	"context"
	"sync"
	"time"
)

// Try asks number i. What it gives may use ctx until release is called, by whoever First gives it to: so an answer may
// still be under way. It returns soon after ctx ends.
type Try[T any] func(ctx context.Context, i int) (T, error)

// Answer is the first good answer.
type Answer[T any] struct {
	Value   T
	From    int    // who gave it
	Late    []int  // who was silent for patience before
	Release func() // ends the context of the answer
}

// First asks n of which any may answer, in order: the next one when the one before has failed, or has said
// nothing for patience. The first good answer counts; others that come nevertheless go to drop, with their context
// ended. Where all fail, errs has the error of each; n is at least 1.
func First[T any](ctx context.Context, n int, patience time.Duration, try Try[T], drop func(T)) (a Answer[T], errs []error) {
	return FirstWithin(ctx, n, patience, 0, try, drop)
}

// FirstWithin is First, but gives up when the last that it asked has said nothing for limit. A limit of 0 is none.
func FirstWithin[T any](ctx context.Context, n int, patience, limit time.Duration, try Try[T], drop func(T)) (a Answer[T], errs []error) {
	r := &race[T]{ctx: ctx, patience: patience, limit: limit, try: try, drop: drop, attempts: make([]attempt, 0, n)}
	r.mu.Lock()
	r.timer = time.AfterFunc(patience, r.silent)
	first := r.begin()
	r.mu.Unlock()
	r.run(first, 0) // it nearly always answers, and needs no goroutine
	r.running.Wait()
	r.timer.Stop()
	if r.won {
		return r.answer, nil
	}
	for _, x := range r.attempts {
		errs = append(errs, x.err)
	}
	return r.answer, append(errs, make([]error, n-len(errs))...)
}

// race is one call of First.
type race[T any] struct {
	ctx      context.Context
	patience time.Duration
	limit    time.Duration
	try      Try[T]
	drop     func(T)
	running  sync.WaitGroup

	mu       sync.Mutex // guards what follows until the last attempt has ended
	timer    *time.Timer
	attempts []attempt // its capacity is n
	open     int       // attempts that have not ended
	ending   bool      // the timer runs to the limit
	won      bool
	answer   Answer[T]
}

type attempt struct {
	cancel context.CancelFunc
	done   bool
	late   bool
	err    error
}

// begin counts the next attempt and returns its context. r.mu is held.
func (r *race[T]) begin() context.Context {
	ctx, cancel := context.WithCancel(r.ctx)
	r.attempts = append(r.attempts, attempt{cancel: cancel})
	r.open++
	r.running.Add(1)
	return ctx
}

// askNext starts another attempt, if there is one. r.mu is held.
func (r *race[T]) askNext() {
	if i := len(r.attempts); i < cap(r.attempts) && r.ctx.Err() == nil {
		go r.run(r.begin(), i)
		r.timer.Reset(r.patience)
	}
}

func (r *race[T]) run(ctx context.Context, i int) {
	defer r.running.Done()
	value, err := r.try(ctx, i)
	if r.finish(i, value, err) {
		r.drop(value)
	}
}

// finish records an outcome, and reports whether it is a good answer that came too late.
func (r *race[T]) finish(i int, value T, err error) (surplus bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	x := &r.attempts[i]
	x.done, x.err = true, err
	r.open--
	if err != nil || r.won {
		x.cancel()
		if !r.won {
			r.askNext()
		}
		return err == nil
	}
	r.won = true
	r.answer.Value, r.answer.From, r.answer.Release = value, i, x.cancel
	for other := range r.attempts {
		if other != i {
			r.attempts[other].cancel()
		}
	}
	return false
}

// silent is called when the newest attempt has said nothing for r.patience, and for the last one again at r.limit.
func (r *race[T]) silent() {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.won || r.open == 0 {
		return
	}
	for i := range r.attempts {
		if x := &r.attempts[i]; !x.done && !x.late {
			x.late = true
			r.answer.Late = append(r.answer.Late, i)
		}
	}
	switch {
	case len(r.attempts) < cap(r.attempts):
		r.askNext()
	case r.ending:
		for _, x := range r.attempts {
			x.cancel()
		}
	case r.limit > 0:
		r.ending = true
		r.timer.Reset(r.limit - r.patience)
	}
}
