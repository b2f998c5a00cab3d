package xact

import (
	"context"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/xact/job"
)

// Await follows a recorded job, or the job of which it is a duplicate, until that has ended or enough returns true.
// It returns the last record. enough is called after each change of the state, and at least once a second.
func Await(ctx context.Context, state job.State, x *control.Xaction, enough func(*control.View, *control.Xaction) bool) (*control.Xaction, error) {
	tick := time.NewTicker(time.Second)
	defer tick.Stop()
	for id, created := x.ID, x.Revision; ; {
		changed, v := state.Changed(), state.View()
		switch x, ok := v.Xaction(id); {
		case v.Index() < created:
		case !ok:
			return nil, job.Refuse(ais.Unavailable, "job %s has ended, and its record is gone", id)
		case DuplicateOf(x) != "":
			id = DuplicateOf(x)
			continue
		case x.State.Finished() || enough(v, x):
			return x, nil
		}
		select {
		case <-changed:
		case <-tick.C:
		case <-ctx.Done():
			return nil, job.Refuse(ais.Canceled, "job %s continues: %w", id, context.Cause(ctx))
		}
	}
}
