package restapi

import (
	"fmt"
	"slices"
	"strings"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/internal/access"
	"github.com/ais/ais/internal/lifecycle"
	"github.com/ais/ais/proxy/gate"
	"github.com/ais/ais/xact/importbucket"
	"github.com/ais/ais/xact/remote"
)

// cutoverChanges names the behaviour of an import's source that applications may rely on, and that the bucket lacks.
func (h *Handler) cutoverChanges(c *gate.Caller, source remote.Survey, b *ais.Bucket) (warnings []string) {
	if source.Versioned {
		warnings = append(warnings, "imported versions get new version ids: the old ids still find them, except those of delete markers")
	}
	if minio := source.HidesKeys; !minio {
		return warnings
	}
	warnings = append(warnings, h.aclsAfterImport(c, b))
	if !gate.TrimsSlashes(b) {
		warnings = append(warnings, fmt.Sprintf("MinIO ignores the leading slash of a key such as /a: if applications send one, "+
			"run 'ais bucket props %s trim_slashes=true' before the cutover", b.Name))
	}
	config := h.config.State.View().Config()
	if b.Properties["cors"] == "" && strings.TrimSpace(config.Get(control.S3CORSOrigins).Text()) == "" {
		warnings = append(warnings, fmt.Sprintf("MinIO allows web pages of any origin by default: if pages use bucket %s, give it CORS rules", b.Name))
	}
	if !abortsUploads(b) && config.Get(control.S3UploadExpiry).Duration() == 0 {
		warnings = append(warnings, fmt.Sprintf("MinIO removes abandoned uploads after a day: bucket %s keeps them "+
			"until it has a lifecycle rule with AbortIncompleteMultipartUpload", b.Name))
	}
	return warnings
}

// aclsAfterImport says what a bucket that is imported from MinIO does with the ACL of an upload.
func (h *Handler) aclsAfterImport(c *gate.Caller, b *ais.Bucket) string {
	page, err := c.List(&ais.ListRequest{Bucket: b, Versions: true, Limit: 1})
	empty := err == nil && len(page.Entries) == 0
	current, ok := h.config.State.View().BucketByID(b.ID)
	if ok { // the job is running, and sets the mode before it stores an object
		b = current
	}
	_, acls := showOwnership(h.gate, b)
	if acls == string(access.ACLsIgnored) || empty && importbucket.MayAdoptACLMode(b) {
		return fmt.Sprintf("bucket %s accepts and ignores ACLs such as public-read, as MinIO does: "+
			"to apply them, run 'ais bucket props %[1]s acls=auto' after the import", b.Name)
	}
	return fmt.Sprintf("MinIO ignores ACLs such as public-read, but bucket %s has acls=%s, so such uploads become public or fail: "+
		"to ignore them, run 'ais bucket props %[1]s acls=ignored'", b.Name, acls)
}

func abortsUploads(b *ais.Bucket) bool {
	c, err := lifecycle.Parse([]byte(b.Properties[lifecycle.Property]))
	return err == nil && slices.ContainsFunc(c.Rules, func(r lifecycle.Rule) bool { return r.Status == "Enabled" && r.Abort != nil })
}
