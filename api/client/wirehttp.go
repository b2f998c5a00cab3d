package client

import (
	"strconv"
	"strings"

	"github.com/ais/ais"
)

// HeaderWarning is the response header in which an operation that lowers failure tolerance states the cost, and in
// which a new policy's unknown names are listed. It may occur several times.
const HeaderWarning = "Ais-Warning"

// RebalanceVersion reads the map version in the id of a rebalance.
func RebalanceVersion(id string) (ais.MapVersion, bool) {
	digits, ok := strings.CutPrefix(id, "g")
	n, err := strconv.ParseUint(digits, 10, 64)
	return ais.MapVersion(n), ok && err == nil
}
