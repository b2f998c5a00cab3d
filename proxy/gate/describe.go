package gate

import (
	"strings"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/access"
	"github.com/ais/ais/proxy/grants"
)

// OwnerName returns the name of a bucket's owner. Root inherits the buckets of deleted users.
func (g *Gate) OwnerName(b *ais.Bucket) string {
	if u, ok := g.config.Users.User(b.Owner); ok && u.ID == b.Owner {
		return u.Name
	}
	return access.RootName
}

// owns reports whether the caller has access to a bucket as its owner.
func (c *Caller) owns(b *ais.Bucket) bool { return c.identity.User.Owns(b, c.request.Value) }

// holdsGrant reports whether a grant in a bucket names the caller, who is a user, or one of its groups.
func (c *Caller) holdsGrant(b *ais.Bucket) bool {
	if !strings.Contains(b.Properties[access.PolicyProperty], grants.SidPrefix) {
		return false
	}
	rules, err := c.gate.config.Judge.Rules(b)
	return err == nil && rules.Policy.Addresses(grants.SidPrefix, c.identity.User.Is)
}

// Public reports whether a bucket's policy or ACL allows anonymous callers something. Unreadable rules let nobody in.
func (g *Gate) Public(b *ais.Bucket) bool {
	rules, err := g.config.Judge.Rules(b)
	return err == nil && rules.Exposed()
}

// Rules returns what the access settings of a bucket say.
func (g *Gate) Rules(b *ais.Bucket) (*access.Rules, error) { return g.config.Judge.Rules(b) }
