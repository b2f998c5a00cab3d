package api

import (
	"fmt"
	"slices"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/jobs/remote"
	"github.com/ais/ais/internal/request/gate"
	"github.com/ais/ais/lifecycle"
)

// cutoverChanges names the behaviour of an import's source that applications may rely on, and that the bucket lacks.
func cutoverChanges(source remote.Survey, b *ais.Bucket) (warnings []string) {
	if source.Versioned {
		warnings = append(warnings, "imported versions get new version ids: an id that an application has stored will find nothing")
	}
	if minio := source.HidesKeys; !minio {
		return warnings
	}
	if !gate.TrimsSlashes(b) {
		warnings = append(warnings, fmt.Sprintf("MinIO ignores the leading slash of a key such as /a: if applications send one, "+
			"run 'ais bucket props %s trim_slashes=true' before the cutover", b.Name))
	}
	if b.Properties["cors"] == "" {
		warnings = append(warnings, fmt.Sprintf("MinIO allows web pages of any origin by default: if pages use bucket %s, give it CORS rules", b.Name))
	}
	if !abortsUploads(b) {
		warnings = append(warnings, fmt.Sprintf("MinIO removes abandoned uploads after a day: bucket %s keeps them "+
			"until it has a lifecycle rule with AbortIncompleteMultipartUpload", b.Name))
	}
	return warnings
}

func abortsUploads(b *ais.Bucket) bool {
	c, err := lifecycle.Parse([]byte(b.Properties[lifecycle.Property]))
	return err == nil && slices.ContainsFunc(c.Rules, func(r lifecycle.Rule) bool { return r.Status == "Enabled" && r.Abort != nil })
}
