package control

import (
	"strings"

	"github.com/ais/ais/cmap/feature"
)

// RequireDataServices returns an error of kind Unavailable, which names the feature, while the cluster is below
// feature.DataServices.
func (v *View) RequireDataServices(what string) error {
	return feature.Require(v.level, feature.DataServices, what)
}

// mailSigns are allowed in access keys from feature.DataServices on: a user of MinIO is often named by an e-mail address,
// which is also its access key.
const mailSigns = "@+"

func isMailKey(accessKey string) bool { return strings.ContainsAny(accessKey, mailSigns) }
