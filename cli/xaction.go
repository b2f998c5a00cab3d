package cli

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/ais/ais"
	api "github.com/ais/ais/api/client"
	"github.com/ais/ais/internal/flow"
	"github.com/ais/ais/xact"
)

func newStop(s Surroundings, g *globals) *cobra.Command {
	return &cobra.Command{
		Use:   "stop KIND|ID",
		Short: "Stop a job, or all jobs of a kind",
		Args:  cobra.ExactArgs(1),
		RunE: g.connected(func(c *cobra.Command, args []string, r *remote) error {
			ids, err := runningOf(c.Context(), r, args[0])
			if err != nil {
				return err
			}
			stopped := []api.Xaction{}
			for _, id := range ids {
				x, err := r.StopXaction(c.Context(), id)
				if err != nil {
					return err
				}
				stopped = append(stopped, *x)
				if !g.json {
					notice(s.Stdout, "Stopped %s %q", x.Kind, x.ID)
				}
			}
			if g.json {
				return printJSON(s.Stdout, stopped)
			}
			return nil
		}),
		ValidArgsFunction: completeArgs(g, completeUnfinishedJob),
	}
}

// runningOf is the ids of the jobs of a kind that are not finished; or the id itself, if it is one.
func runningOf(ctx context.Context, r *remote, name string) (ids []string, err error) {
	all, err := r.Xactions(ctx, "")
	if err != nil {
		return nil, err
	}
	if slices.ContainsFunc(all, func(x api.Xaction) bool { return x.ID == name }) {
		return []string{name}, nil
	}
	for i := range all {
		if all[i].Kind == name && !ended(&all[i]) {
			ids = append(ids, all[i].ID)
		}
	}
	if len(ids) == 0 {
		return nil, ais.Errorf(ais.NotFound, "no job has the ID %q, and no job of that kind is running%s", name, jobHint(name))
	}
	return ids, nil
}

// ended reports whether a job is in a last state.
func ended(x *api.Xaction) bool {
	return slices.Contains([]string{"completed", "failed", "aborted", "duplicate"}, x.State)
}

func newWait(s Surroundings, g *globals) *cobra.Command {
	var timeout time.Duration
	c := &cobra.Command{
		Use:   "wait KIND|ID",
		Short: "Wait for a job, or for all jobs of a kind",
		Long: `Wait for a job to end. For a kind, wait for all its unfinished jobs, or report the outcome of the newest.
Three kinds wait for a state of the cluster:

  rebalance  all available replicas are in sync, and no shard is left to rebuild or move;
             fails if the rebalance was stopped or cannot start
  resilver   each slot and shard is on its disk, and no disk is still being emptied;
             fails if the resilver was stopped or cannot start
  convert    no bucket is changing its policy`,
		Args: cobra.ExactArgs(1),
		RunE: g.connected(func(c *cobra.Command, args []string, r *remote) (err error) {
			ctx := c.Context()
			if timeout > 0 {
				var cancel context.CancelFunc
				ctx, cancel = context.WithTimeout(ctx, timeout)
				defer cancel()
			}
			var said string
			var x *api.Xaction
			switch args[0] {
			case rebalance:
				x, said, err = waitRebalance(ctx, s, g, r)
			case resilver:
				x, said, err = waitResilver(ctx, s, g, r)
			case xact.Convert:
				x, said, err = waitConvert(ctx, s, g, r)
			default:
				x, said, err = waitKind(ctx, s, g, r, args[0])
			}
			if timeout > 0 && errors.Is(ctx.Err(), context.DeadlineExceeded) {
				if ais.IsKind(err, ais.Unavailable) && !errors.Is(err, context.DeadlineExceeded) {
					return err
				}
				return ais.Errorf(ais.Unavailable, "%s has not ended within %s", args[0], timeout)
			}
			if err != nil {
				return err
			}
			if g.json {
				return printJSON(s.Stdout, x)
			}
			notice(s.Stdout, "%s", said)
			return nil
		}),
		ValidArgsFunction: completeArgs(g, completeJob),
	}
	c.Flags().DurationVar(&timeout, "timeout", 0, "give up after this long, such as 10m (default: no limit)")
	return c
}

// waitJobs waits for a job, or for all of a kind.
func waitJobs(ctx context.Context, s Surroundings, g *globals, r *remote, name string) (last *api.Xaction, said string, err error) {
	ids, err := runningOf(ctx, r, name)
	if err != nil {
		return nil, "", err
	}
	for _, id := range ids {
		for id != "" { // of a duplicate, the job that does the same
			if last, err = followJob(ctx, s, g, r, id); err != nil {
				return nil, "", err
			}
			id = last.DuplicateOf
		}
		if last.State != "completed" {
			return nil, "", endedBadly(last)
		}
	}
	said = fmt.Sprintf("%s %q is %s", last.Kind, last.ID, last.State)
	for _, p := range last.Parts {
		if p.State == "aborted" && p.Error != "" {
			said += fmt.Sprintf("\nnode %s: %s", p.Node, printable(p.Error))
		}
	}
	return last, said, nil
}

// waitKind is waitJobs, except that a kind with no unfinished job gives the outcome of its newest: a short job can end
// before the wait begins.
func waitKind(ctx context.Context, s Surroundings, g *globals, r *remote, name string) (*api.Xaction, string, error) {
	x, said, err := waitJobs(ctx, s, g, r, name)
	if _, isKind := xact.Lookup(name); !isKind || !ais.IsKind(err, ais.NotFound) {
		return x, said, err
	}
	all, err := r.Xactions(ctx, name)
	if err != nil || len(all) == 0 {
		return nil, "", cmp.Or(err, ais.Errorf(ais.NotFound, "no %s job is running or has run recently", name))
	}
	return waitJobs(ctx, s, g, r, all[len(all)-1].ID)
}

func endedBadly(x *api.Xaction) error {
	why := ""
	if x.Error != "" {
		why = ": " + x.Error
	}
	return ais.Errorf(ais.Canceled, "%s %s is %s%s", x.Kind, x.ID, x.State, why)
}

const (
	waitEvery   = 500 * time.Millisecond
	waitSilence = 30 * time.Second // a cluster that does not answer for so long is given up
	waitSure    = 4                // looks that must show the same before a run counts as ended early
)

// waitRebalanceJob waits until the newest map is settled, or as whole as it can be, or its run has ended.
func waitRebalanceJob(ctx context.Context, s Surroundings, g *globals, r *remote) (newest *api.Xaction, said string, err error) {
	var bars jobBars
	defer bars.stop()
	answered, same, version := time.Now(), 0, int64(0)
	for {
		all, err := r.Register(ctx, api.XactionQuery{Kind: rebalance})
		switch {
		case err == nil:
			answered = time.Now()
		case !ais.IsKind(err, ais.Unavailable) || time.Since(answered) > waitSilence || ctx.Err() != nil:
			return nil, "", err
		}
		if err == nil {
			newest = newestRebalance(all.Xactions)
			switch m := all.Map; {
			case newest != nil && !ended(newest): // its figures are final once it has ended
			case m.Settled == m.Version:
				return newest, fmt.Sprintf("map version %d is settled", m.Version), nil
			case m.Cut == m.Version, all.CaughtUp:
				return newest, fmt.Sprintf("all available replicas are in sync (map version %d); the map settles when no target is down or in maintenance", m.Version), nil
			case m.Version != version:
				same, version = 0, m.Version
			}
			if newest != nil && !ended(newest) {
				same = 0
				bars.show(s, g, newest)
			} else if same++; same >= waitSure {
				// Nothing runs, and nothing new has begun for a while.
				if err := mayRun(ctx, r, rebalance); err != nil {
					return nil, "", err
				}
				if newest != nil && newest.State != "completed" && !replaced(newest) {
					return nil, "", endedBadly(newest)
				}
			}
		}
		if flow.Sleep(ctx, waitEvery) != nil {
			return nil, "", cmp.Or(err, ctx.Err()) // a cluster that does not answer is the better explanation
		}
	}
}

// replaced reports whether a newer map has aborted a rebalance. The run of that map may be recorded seconds later.
func replaced(x *api.Xaction) bool { return strings.HasPrefix(x.Error, "pre-empted by ") }

// waitResilverJob waits for all resilvers. One that follows what was just done to a disk is a job a moment later.
func waitResilverJob(ctx context.Context, s Surroundings, g *globals, r *remote) (*api.Xaction, string, error) {
	for looks := 1; ; looks++ {
		last, said, err := waitJobs(ctx, s, g, r, resilver)
		switch {
		case !ais.IsKind(err, ais.NotFound):
			return last, said, err
		case looks == waitSure:
			return nil, "no resilver is running", resilverHeld(ctx, r)
		case flow.Sleep(ctx, waitEvery) != nil:
			return nil, "", ctx.Err()
		}
	}
}

// resilverHeld returns an error if resilver.enabled is false, unless the last resilver has completed and left nothing to move.
func resilverHeld(ctx context.Context, r *remote) error {
	held := mayRun(ctx, r, resilver)
	if !ais.IsKind(held, ais.Precondition) {
		return held
	}
	all, err := r.Xactions(ctx, "")
	all = slices.DeleteFunc(all, func(x api.Xaction) bool { return x.Kind != resilver })
	if err != nil || len(all) == 0 || all[len(all)-1].State != "completed" {
		return cmp.Or(err, held)
	}
	c, err := r.Cluster(ctx)
	if err != nil {
		return err
	}
	for _, n := range c.Nodes {
		if slices.ContainsFunc(n.Mountpaths, func(m api.Mountpath) bool { return m.Leaving > m.LeavingShards }) {
			return held
		}
	}
	return nil
}

// mayRun is nil if rebalances, or resilvers, start by themselves.
func mayRun(ctx context.Context, r *remote, kind string) error {
	settings, err := r.Config(ctx)
	if err != nil {
		return err
	}
	for _, s := range settings {
		if s.Name == kind+".enabled" && s.Value == "false" {
			return ais.Errorf(ais.Precondition, "%s is false: nothing moves until you run 'ais start %s'", s.Name, kind)
		}
	}
	return nil
}

// followJob shows the progress of a job until it ends.
func followJob(ctx context.Context, s Surroundings, g *globals, r *remote, id string) (*api.Xaction, error) {
	var bars jobBars
	defer bars.stop()
	answered := time.Now()
	for {
		last, err := r.WatchXaction(ctx, id, func(x *api.Xaction) {
			answered = time.Now()
			bars.show(s, g, x)
		})
		if last != nil || err != nil && (!ais.IsKind(err, ais.Unavailable) || time.Since(answered) > waitSilence || ctx.Err() != nil) {
			return last, err
		}
		if flow.Sleep(ctx, waitEvery) != nil {
			return nil, ctx.Err()
		}
	}
}
