package restapi

import (
	"fmt"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/access"
	"github.com/ais/ais/proxy/gate"
)

// ownedObjects searches one page of a bucket with enabled ACLs for an object that belongs to a former holder of the grant,
// who keeps all rights to it. It returns a description of the first, or a doubt if the search was incomplete.
func (g grantReview) ownedObjects(known access.Users, from grantee) (found, doubt []string) {
	holder := from.user.Name
	if g.grant.Group != "" {
		holder = "a member of the group"
	}
	advice := fmt.Sprintf("'ais bucket props %s acls=auto' gives all objects to the bucket's owner", g.bucket.Name)
	doubt = gate.One(fmt.Sprintf("bucket %s has ACLs enabled, so %s can still read any object that it has written, and make it public; %s",
		g.bucket.Name, holder, advice))
	page, err := g.asker.ListWithOwners(&ais.ListRequest{Bucket: g.bucket, Prefix: g.grant.Prefix, Versions: true, CopiesOnly: g.bucket.Cached(),
		Limit: ais.ListLimitMax})
	if err != nil {
		return nil, doubt
	}
	for _, e := range page.Entries {
		if e.Owner != "" && g.heldBy(known, from, e.Owner) {
			return gate.One(fmt.Sprintf("%s still owns objects such as %s/%s, and can read them and make them public; %s",
				holder, g.bucket.Name, e.Name, advice)), nil
		}
	}
	if page.Truncated {
		return nil, doubt
	}
	return nil, nil
}

// heldBy reports whether the user with a canonical id has held the grant.
func (g grantReview) heldBy(known access.Users, from grantee, id string) bool {
	if g.grant.Group == "" {
		return id == from.user.ID
	}
	u, ok := known.User(id)
	return ok && u.Is(from.principal)
}
