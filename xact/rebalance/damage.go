package rebalance

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/internal/flow"
	"github.com/ais/ais/xact/job"
)

// namesBytesMax keeps the error within what a job can store.
const namesBytesMax = 3 << 10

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
	blocked, mostLeft := 0, 0
	for _, b := range all {
		blocked += b.SlotsBlocked
		mostLeft = max(mostLeft, b.SlotsTotal-b.SlotsDone)
	}
	if blocked == 0 || mostLeft > blocked { // a replica also waits for the slots that are blocked on their home
		return ""
	}
	return fmt.Sprintf("all was copied except objects of which no reachable copy can be read: %s. Bring back absent nodes and disks, "+
		"or delete or overwrite these objects; the repair then ends by itself", strings.Join(unreadableNames(v, all), ", "))
}

func unreadableNames(v *control.View, all []*job.Backfill) (names []string) {
	for _, b := range all {
		for id, keys := range b.Unreadable {
			bucket := fmt.Sprint(id)
			if known, ok := v.BucketByID(id); ok {
				bucket = known.Name
			}
			for _, key := range keys {
				names = append(names, fmt.Sprintf("%q", bucket+"/"+key))
			}
		}
	}
	slices.Sort(names)
	names = slices.Compact(names)
	size := 0
	for i, name := range names {
		size += len(name) + len(", ")
		if size > namesBytesMax {
			return append(names[:i], "and more")
		}
	}
	return names
}
