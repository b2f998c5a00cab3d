package pack

import (
	"context"
	"errors"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/xact/job"
)

// Compactor replaces the coded sets that this target is responsible for.
type Compactor interface {
	// Due describes the sets that an automatic job should compact. The reason is empty if there are none.
	Due() (reason string, percent int)
	// Compact makes one pass over the sets, and returns when those that it has replaced are freed. It passes over a set that
	// it cannot replace, and returns the first such error at the end. more is true if another pass is needed.
	Compact(ctx context.Context, r CompactRequest) (more bool, err error)
}

// CompactRequest describes a pass of a Compactor.
type CompactRequest struct {
	Convert  ais.BucketID  // if not 0, take only the sets of this bucket that do not match its policy
	Thorough bool          // also take sets with little garbage
	Erase    bool          // with Thorough: take every set that has a deleted record
	Turn     time.Duration // if not 0, begin no further set after this time

	// Check refuses a new set that would not be safe, with an error of kind Precondition.
	Check func(ctx context.Context, set ais.SetID) error
	// Interim replaces a set of the policy auto that Check has refused. May be nil.
	Interim Interim
	// Limit runs the encoding of one set within the node's limits. encode reports the bytes that it has sent.
	Limit func(ctx context.Context, encode func(sent func(bytes int64)) error) error
	// Done reports the records that were moved since its last call.
	Done func(records, bytes int64)
}

// ErrCannotFree is wrapped by the error of a Compactor that waits for a node or a disk.
var ErrCannotFree = errors.New("coded sets cannot be freed")

const (
	// automaticTurn is how long an automatic vacuum compacts sets before it looks at volumes again.
	automaticTurn = 30 * time.Second
	// compactPatience is how long a requested vacuum waits for an absent node or disk, or for the room that other targets are making.
	compactPatience = 30 * time.Second
)

// CompactionDue describes the coded sets that an automatic vacuum should compact. The reason is empty if there are none.
func (c Coder) CompactionDue() (reason string, priority int) {
	if c.Compactor == nil {
		return "", 0
	}
	return c.Compactor.Due()
}

// Compact is the part of a vacuum that compacts this target's coded sets. It returns when the old sets are freed. To erase,
// it waits as long as it takes.
func (c Coder) Compact(ctx context.Context, env *job.Env, t *job.Task, erase bool) error {
	if c.Compactor == nil {
		return nil
	}
	since := time.Now()
	r := c.Request(env, t, func(_, bytes int64) {
		since = time.Now()
		t.Done(0, bytes)
	})
	r.Erase = erase
	pass := func(ctx context.Context) (err error) {
		_, err = c.Compactor.Compact(ctx, r)
		return err
	}
	if r.Thorough = !job.Automatic(t.Job); !r.Thorough {
		if reason, _ := c.Compactor.Due(); reason == "" {
			return nil
		}
		r.Turn = automaticTurn
	}
	for {
		switch err := env.WhileUp(ctx, t, nil, pass); {
		case err == nil || ctx.Err() != nil:
			return err
		case !r.Thorough: // a failed automatic job would suspend the vacuum of volumes too
			env.Log.Warn("coded sets are compacted later", "err", err)
			return nil
		case !ais.IsKind(err, ais.Exhausted) && !errors.Is(err, ErrCannotFree):
			return err
		case time.Since(since) > compactPatience && !erase:
			t.Leave("coded sets", err)
			return nil
		default:
			if err := t.Wait(ctx, err); err != nil {
				return err
			}
		}
	}
}

// Request returns what every pass of a Compactor needs. t is nil if another node runs the job.
func (c Coder) Request(env *job.Env, t *job.Task, done func(records, bytes int64)) CompactRequest {
	return CompactRequest{
		Done:    done,
		Interim: c.Interim,
		Check: func(ctx context.Context, set ais.SetID) error {
			return c.check(ctx, env.State.View().Map(), set)
		},
		Limit: func(ctx context.Context, encode func(sent func(int64)) error) error {
			return env.Compute(ctx, t, func() error {
				return encode(func(bytes int64) { _ = env.Transfer(ctx, t, bytes) }) // it fails only when ctx has ended
			})
		},
	}
}
