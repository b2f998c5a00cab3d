package restapi

import (
	"context"
	"maps"

	"github.com/ais/ais"
	api "github.com/ais/ais/api/client"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/cmap/feature"
	"github.com/ais/ais/internal/access"
	"github.com/ais/ais/proxy/gate"
)

// newOwner returns the canonical id of the user who is to own a bucket, or "" if the change names none. Naming the
// present owner assigns the bucket too.
func newOwner(c *api.BucketChange, caller *gate.Caller, view *control.View, b *ais.Bucket) (id string, warnings []string, _ error) {
	if c.Owner == nil {
		return "", nil, nil
	}
	if caller.AllowAsRoot(b) != nil { // before anything is said about the users
		return "", nil, ais.NounErrorf(ais.Denied, ais.NounKey, "only a root key or the policy admin may change the owner of a bucket")
	}
	u, warning, err := control.FindGrantee(view, *c.Owner)
	switch {
	case err != nil:
		return "", nil, ais.NounErrorf(ais.Invalid, ais.NounUser, "owner: %w", err)
	case warning != "" && u.ID != b.Owner:
		warnings = append(warnings, warning)
	}
	if view.Level() < feature.LapsingOwnership && u.Name != access.RootName {
		warnings = append(warnings, "the upgrade is not finalized: repeat this afterwards if the owner is to keep its access without s3:CreateBucket")
	}
	return u.ID, warnings, nil
}

// giveBucket changes the owner of a bucket. The old owner's grants in its ACL go to the new one.
func giveBucket(ctx context.Context, c *Config, b ais.Bucket, owner string) (*ais.Bucket, error) {
	if acl, err := access.ParseACL(b.Properties[access.ACLProperty]); err == nil && len(acl) > 0 {
		for i := range acl {
			if acl[i].To == b.Owner {
				acl[i].To = owner
			}
		}
		b.Properties = maps.Clone(b.Properties) // which others read
		b.Properties[access.ACLProperty] = acl.String()
	}
	_, result, err := c.State.Propose(ctx, control.BucketUpdate{Bucket: b, Owner: owner})
	return result.Bucket, err
}
