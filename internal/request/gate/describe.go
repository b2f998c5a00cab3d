package gate

import (
	"github.com/ais/ais"
	"github.com/ais/ais/access"
)

// OwnerName returns the name of a bucket's owner. Root inherits the buckets of deleted users.
func (g *Gate) OwnerName(b *ais.Bucket) string {
	if u, ok := g.config.Users.User(b.Owner); ok && u.ID == b.Owner {
		return u.Name
	}
	return access.RootName
}

// Public reports whether a bucket's policy or ACL allows anonymous callers something. Unreadable rules let nobody in.
func (g *Gate) Public(b *ais.Bucket) bool {
	rules, err := g.config.Judge.Rules(b)
	return err == nil && rules.Exposed()
}
