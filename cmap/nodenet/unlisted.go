package nodenet

import (
	"strings"

	"github.com/ais/ais"
)

// NounUnlisted begins the noun with which a peer refuses a node that is not in its map.
const NounUnlisted = "unlisted"

// translateUnlisted makes such a refusal Unavailable. It is about this node, not about the client or the joining node for
// which the call was made, and those succeed through another. On the wire it stays Denied, as earlier releases expect.
func translateUnlisted(err error) error {
	if !ais.IsKind(err, ais.Denied) || !strings.HasPrefix(string(ais.NounOf(err)), NounUnlisted) {
		return err
	}
	return ais.Errorf(ais.Unavailable, "%w", err)
}
