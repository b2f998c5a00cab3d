package job

import (
	"context"
	"fmt"
	"strings"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/internal/flow"
)

// retryAfter is the pause before a transient failure is retried within a run.
const retryAfter = 500 * time.Millisecond

// Permanent reports whether an error would recur however often the job is tried.
func Permanent(err error) bool {
	switch ais.KindOf(err) {
	case ais.Invalid, ais.NotFound, ais.Denied, ais.Precondition:
		return true
	}
	return false
}

// General reports whether an error is not about one object, so that the next object would meet it too.
func General(err error) bool {
	switch ais.KindOf(err) {
	case ais.Unavailable, ais.StaleMap, ais.Canceled, ais.Exhausted:
		return true
	}
	return ais.NounOf(err) == control.NounXaction || ais.NounOf(err) == ais.NounBucket
}

// spaceWait begins the error of a run after which its job waits for space.
const spaceWait = "waiting for space: "

// Patient returns work that is retried without limit while a disk is full. Between its runs it holds no worker slot.
// It is for leased kinds.
func Patient(work func(context.Context, *Env, *Task) error) func(context.Context, *Env, *Task) error {
	return func(ctx context.Context, env *Env, t *Task) error {
		err := work(ctx, env, t)
		if ais.NounOf(err) == ais.NounSpace {
			return fmt.Errorf("%s%w", spaceWait, err)
		}
		return err
	}
}

// WaitsForSpace reports whether the error text of a run is that of Patient work on a full disk.
func WaitsForSpace(why string) bool { return strings.HasPrefix(why, spaceWait) }

func transient(err error) bool {
	return ais.IsKind(err, ais.Unavailable) || ais.IsKind(err, ais.StaleMap)
}

// persist repeats do while it fails transiently. The driver ends a run that makes no progress for too long.
func persist(ctx context.Context, do func() error) error {
	for {
		if err := do(); !transient(err) {
			return err
		}
		if err := flow.Sleep(ctx, retryAfter); err != nil {
			return err
		}
	}
}
