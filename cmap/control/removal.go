package control

import (
	"cmp"

	"github.com/ais/ais"
)

// Removal is the condition of a command that removes a user, a group or a policy.
type Removal struct {
	Revision ais.ControlIndex `json:"revision,omitempty"` // that the caller saw; 0 removes any
}

// version is 2 for a removal with a condition.
func (c Removal) version() int {
	if c.Revision != 0 {
		return 2
	}
	return 1
}

func (c Removal) checkSeen(what, name string, current ais.ControlIndex) error {
	return checkRevision(what, name, true, current, cmp.Or(c.Revision, current))
}
