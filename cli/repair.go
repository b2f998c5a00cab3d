package cli

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/ais/ais"
	api "github.com/ais/ais/api/client"
	"github.com/ais/ais/internal/flow"
	"github.com/ais/ais/internal/plural"
)

// describeRepair returns one line on the work that is left, or none.
func describeRepair(g *globals, r *api.Repair) []string {
	switch {
	case r == nil || r.Done:
		return nil
	case len(r.Silent) > 0:
		return []string{"unknown, with no answer from " + strings.Join(r.Silent, ", ")}
	}
	text := fmt.Sprintf("%s left in %s and %s", g.units.size(r.Bytes),
		plural.Of(r.BackfillSlots+r.ResilverSlots, "slot"), plural.Of(r.MissingShards+r.MovingShards, "shard"))
	if r.BytesPerSecond > 0 {
		text += fmt.Sprintf(", %s/s, about %s", g.units.size(r.BytesPerSecond), time.Duration(r.RemainingSeconds)*time.Second)
	}
	if r.WaitingRemovals > 0 {
		text += "; coded sets are narrowed for " + plural.Of(r.WaitingRemovals, "removal")
	}
	if r.BlockedShards > 0 {
		text += "; no disk has room for " + plural.Of(r.BlockedShards, "shard")
	}
	return []string{text}
}

// poll repeats a question until it is done. It outlasts a short outage, and rests longer if the question is costly.
func poll(ctx context.Context, ask func() (done bool, err error)) error {
	answered := time.Now()
	for {
		began := time.Now()
		done, err := ask()
		switch {
		case err == nil && done:
			return nil
		case err == nil:
			answered = time.Now()
		case !ais.IsKind(err, ais.Unavailable) || time.Since(answered) > waitSilence:
			return err
		}
		if flow.Sleep(ctx, waitEvery+min(2*time.Since(began), pollRestMax)) != nil {
			return cmp.Or(err, ctx.Err()) // a cluster that does not answer is the better explanation
		}
	}
}

const (
	pollRestMax = 3 * time.Second
	noticeEvery = 30 * time.Second
)

// waitNotices tells the user now and then what a command is waiting for.
type waitNotices struct{ next time.Time }

func (n *waitNotices) print(s Surroundings, text string) {
	if text != "" && time.Now().After(n.next) {
		n.next = time.Now().Add(noticeEvery)
		notice(s.Stderr, "waiting: %s", printable(text))
	}
}

// shardsInPlace reports whether all live targets have answered, and no shard is left to move, to narrow for a
// removal, or to rebuild where there is room. Without a survey, r is nil.
func shardsInPlace(r *api.Repair) bool {
	return r == nil || len(r.Silent) == 0 && r.MovingShards+r.WaitingRemovals == 0 && r.MissingShards == r.BlockedShards
}

// waitRebalance waits until the replicas are in sync and the shards in place, also on nodes that are starting.
func waitRebalance(ctx context.Context, s Surroundings, g *globals, r *remote) (newest *api.Xaction, said string, err error) {
	notices := waitNotices{next: time.Now().Add(noticeEvery)}
	err = poll(ctx, func() (bool, error) {
		newest, said, err = waitRebalanceJob(ctx, s, g, r)
		if err != nil {
			return false, err
		}
		cluster, err := r.Cluster(ctx)
		if err != nil {
			return false, err
		}
		repair := cluster.Repair
		if repair == nil || shardsInPlace(repair) && repair.BackfillSlots+repair.BlockedShards == 0 {
			awaited := startingNode(ctx, r, cluster)
			notices.print(s, awaited)
			return awaited == "", nil
		}
		notices.print(s, strings.Join(describeRepair(g, repair), ""))
		return false, nil
	})
	return newest, said, err
}

// waitResilver waits until each slot and shard is on its disk, and the disks that were being emptied are out of service.
func waitResilver(ctx context.Context, s Surroundings, g *globals, r *remote) (last *api.Xaction, said string, err error) {
	notices := waitNotices{next: time.Now().Add(noticeEvery)}
	err = poll(ctx, func() (bool, error) {
		job, text, err := waitResilverJob(ctx, s, g, r)
		if err != nil {
			return false, err
		}
		if job != nil || last == nil {
			last, said = job, text
		}
		cluster, err := r.Cluster(ctx)
		if err != nil {
			return false, err
		}
		repair := cluster.Repair
		slotsLeft := repair != nil && repair.ResilverSlots > 0
		if !slotsLeft && shardsInPlace(repair) && !slices.ContainsFunc(cluster.Nodes, drains) {
			return true, nil
		}
		notices.print(s, strings.Join(describeRepair(g, repair), ""))
		if slotsLeft && job == nil {
			return false, resilverStopped(ctx, r)
		}
		return false, nil
	})
	return last, said, err
}

func drains(n api.Node) bool {
	return slices.ContainsFunc(n.Mountpaths, func(m api.Mountpath) bool { return m.State == "disabling" || m.State == "detaching" })
}

// resilverStopped returns an error if the newest resilver has ended without finishing its work.
func resilverStopped(ctx context.Context, r *remote) error {
	all, err := r.Xactions(ctx, resilver)
	if err != nil || len(all) == 0 {
		return err
	}
	if newest := &all[len(all)-1]; newest.State == "aborted" {
		return fmt.Errorf("%w; 'ais start resilver' moves the rest", endedBadly(newest))
	}
	return nil
}
