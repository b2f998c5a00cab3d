package apply

import (
	"context"

	api "github.com/ais/ais/api/client"
	"github.com/ais/ais/internal/access"
)

// The fields acls and ownership of a bucket both set its ownership controls.

func parseACLMode(text string) (string, error) {
	mode, err := access.ParseACLMode(text)
	return string(mode), err
}

// checkACLMode refuses a mode that the bucket's other fields contradict.
func checkACLMode(p *planner, want, have *resource) {
	if !want.has("acls") {
		return
	}
	mode := want.text("acls")
	enabled := mode == string(access.ACLsEnabled)
	if want.has("ownership") && enabled != access.Ownership(want.text("ownership")).ACLs() {
		p.refuse("acls", "acls is %s, which contradicts ownership: leave one of them out", mode)
	}
	keepsACL := have.values["acl"] != nil && !want.has("acl") && !p.Prune
	if !enabled && (want.values["acl"] != nil || keepsACL) {
		p.refuse("acls", "acls is %s, which allows no acl: set acl to none", mode)
	}
}

// writeWithACLMode writes the documents of a bucket. It enables ACLs before them, and sets any other mode afterwards,
// when the bucket's ACL is gone and its ownership cannot replace the mode.
func writeWithACLMode(ctx context.Context, c *api.Client, s *step) error {
	if !s.want.has("acls") || !s.changes("acls") {
		return writeDocuments(ctx, c, s)
	}
	mode := s.want.text("acls")
	setMode := func() error {
		_, err := c.ChangeBucket(ctx, s.want.name, api.BucketChange{ACLs: &mode})
		return err
	}
	if mode == string(access.ACLsEnabled) {
		if err := setMode(); err != nil {
			return err
		}
		return writeDocuments(ctx, c, s)
	}
	if err := writeDocuments(ctx, c, s); err != nil {
		return err
	}
	return setMode()
}
