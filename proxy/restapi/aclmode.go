package restapi

import (
	"fmt"

	"github.com/ais/ais"
	api "github.com/ais/ais/api/client"
	"github.com/ais/ais/internal/access"
	"github.com/ais/ais/proxy/gate"
)

// showOwnership returns the object ownership and the mode of ACLs that are in force, or nothing if the rules are unreadable.
func showOwnership(g *gate.Gate, b *ais.Bucket) (ownership, acls string) {
	rules, err := g.Rules(b)
	if err != nil {
		return "", ""
	}
	if rules.Ownership == access.NoOwnership {
		return string(access.ObjectWriter), string(rules.ACLMode())
	}
	return string(rules.Ownership), string(rules.ACLMode())
}

// setACLMode applies the change to b, the new state of old.
func setACLMode(c *api.BucketChange, g *gate.Gate, old, b *ais.Bucket) (warnings []string, _ error) {
	if c.ACLs == nil {
		return nil, nil
	}
	mode, err := access.ParseACLMode(*c.ACLs)
	if err != nil {
		return nil, err
	}
	rules, err := g.Rules(old)
	if err != nil {
		return nil, err
	}
	defaults, err := g.Rules(&ais.Bucket{})
	switch {
	case err != nil:
		return nil, err
	case mode == rules.ACLMode():
		return nil, nil
	case mode == access.ACLsAuto && defaults.ACLMode() != mode:
		return nil, ais.Errorf(ais.Invalid, "acls=auto needs the setting s3.ownership=auto")
	case mode != access.ACLsEnabled && rules.ACL != nil:
		return nil, ais.Errorf(ais.Invalid, "bucket %q has an ACL, which needs acls=enabled: make that ACL private first", old.Name)
	}
	access.SetACLMode(b, mode)
	if rules.ACLMode() == access.ACLsEnabled {
		warnings = append(warnings, fmt.Sprintf("all objects of bucket %s now belong to its owner, and the ACLs that were set while they were enabled no longer apply", b.Name))
	}
	return warnings, nil
}
