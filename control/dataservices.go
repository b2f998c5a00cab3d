package control

import (
	"strings"

	"github.com/ais/ais"
)

// DataServicesLevel is the command level from which every node has usage counters, quotas, the change feed, tag search,
// remotes and archiving.
const DataServicesLevel = 4

// RequireDataServices returns an error of kind Unavailable, which names the feature, while the cluster is below
// DataServicesLevel.
func (v *View) RequireDataServices(feature string) error {
	if v.level >= DataServicesLevel {
		return nil
	}
	return ais.Errorf(ais.Unavailable, "%s is not available until every node is upgraded: it needs command level %d, the cluster is at level %d",
		feature, DataServicesLevel, v.level)
}

// mailSigns are allowed in access keys from DataServicesLevel on: a user of MinIO is often named by an e-mail address,
// which is also its access key.
const mailSigns = "@+"

func isMailKey(accessKey string) bool { return strings.ContainsAny(accessKey, mailSigns) }
