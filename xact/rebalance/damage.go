package rebalance

import (
	"context"
	"slices"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/internal/flow"
	"github.com/ais/ais/xact/job"
)

// blockedByDamage names the objects that no reachable replica can read, if nothing else is left of a job. Otherwise it
// returns "". The targets keep trying, so the map still settles once those objects are replaced.
func blockedByDamage(ctx context.Context, v *control.View, x *control.Xaction, ask job.Targets) string {
	ctx, cancel := context.WithTimeout(ctx, surveyMax)
	defer cancel()
	alive := slices.DeleteFunc(v.Map().Targets(), away)
	all := flow.Map(len(alive), flow.Unlimited, func(i int) *job.Backfill {
		answer, err := ask.Backfills(ctx, alive[i].ID, []ais.MapVersion{versionOf(x)})
		if b, ok := answer[versionOf(x)]; ok && err == nil {
			return &b
		}
		return nil
	})
	if slices.Contains(all, nil) {
		return ""
	}
	var unreadable []map[ais.BucketID][]string
	blocked, mostLeft := 0, 0
	for _, b := range all {
		unreadable = append(unreadable, b.Unreadable)
		blocked += b.SlotsBlocked
		mostLeft = max(mostLeft, b.SlotsTotal-b.SlotsDone)
	}
	if blocked == 0 || mostLeft > blocked { // a replica also waits for the slots that are blocked on their home
		return ""
	}
	return job.BlockedByDamage(v, unreadable...)
}
