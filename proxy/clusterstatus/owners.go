package clusterstatus

import (
	"fmt"
	"strings"

	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/internal/access"
)

// unreviewedShown bounds the note. Further buckets appear as these are reviewed.
const unreviewedShown = 50

// unreviewedOwnerNotes lists the buckets that finalizing has assigned to their owners.
func unreviewedOwnerNotes(view *control.View) []note {
	var listed []string
	resolver := control.NewResolver(view)
	for _, b := range view.VisibleBuckets() {
		if !access.Unreviewed(b) {
			continue
		}
		if len(listed) == unreviewedShown {
			listed = append(listed, "and more")
			break
		}
		if owner, _, err := resolver.Grantee(b.Owner); err == nil { // otherwise the user was removed
			listed = append(listed, fmt.Sprintf("%s (%s)", b.Name, owner.Name))
		}
	}
	if len(listed) == 0 {
		return nil
	}
	return []note{codeOwnerUnreviewed.note(ofCluster, "the upgrade has kept the access of these buckets' owners, although no policy allowed them s3:CreateBucket: %s",
		strings.Join(listed, ", ")).
		step("Confirm each with 'ais bucket props BUCKET owner=USER', or end that access with owner=root", "")}
}
