package job

import (
	"fmt"
	"slices"
	"strings"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap/control"
)

// namesBytesMax keeps the error within what a job can store.
const namesBytesMax = 3 << 10

// BlockedByDamage returns the error of a job of which nothing is left but the keys that its targets cannot read.
func BlockedByDamage(v *control.View, unreadable ...map[ais.BucketID][]string) string {
	return fmt.Sprintf("all was copied except objects of which no reachable copy can be read: %s. Bring back absent nodes and disks, "+
		"or delete or overwrite these objects; the repair then ends by itself", strings.Join(unreadableNames(v, unreadable), ", "))
}

func unreadableNames(v *control.View, all []map[ais.BucketID][]string) (names []string) {
	for _, unreadable := range all {
		for id, keys := range unreadable {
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
