package control

import (
	"slices"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/policy"
)

// The limits of a ServiceAccount, in characters.
const (
	accountNameMax        = 64
	accountDescriptionMax = 1000
)

// ServiceAccount describes an access key to the clients of MinIO's admin API. It has no effect on access.
type ServiceAccount struct {
	Name        string `json:"name,omitempty"`
	Description string `json:"description,omitempty"`
	Source      string `json:"source,omitempty"` // the policy of MinIO from which that of the key was translated
}

func (a ServiceAccount) check() error {
	if !isLabelText(a.Name, accountNameMax) || !isLabelText(a.Description, accountDescriptionMax) {
		return ais.NounErrorf(ais.Invalid, ais.NounKey, "want a name of at most %d characters, and a description of at most %d", accountNameMax, accountDescriptionMax)
	}
	return checkSource(a.Source)
}

func checkSource(document string) error {
	if len(document) > policy.DocumentMax {
		return ais.NounErrorf(ais.Invalid, ais.NounPolicy, "policy of %d bytes: at most %d", len(document), policy.DocumentMax)
	}
	return nil
}

func hasAccount(k Key) bool { return k.Account != ServiceAccount{} }

// minioFeature names the part of a command that needs feature.MinIOAdmin, or returns "".
func minioFeature(c Command) string {
	const ofKey = "the name or description of an access key"
	switch c := c.(type) {
	case KeyPut:
		if hasAccount(c.Key) {
			return ofKey
		}
	case KeySwap:
		if slices.ContainsFunc(slices.Concat(c.Old, c.New), hasAccount) {
			return ofKey
		}
	case GroupPut:
		if c.Group.Disabled {
			return "disabling a group"
		}
	case PolicyPut:
		if c.Policy.Source != "" {
			return "the source of a translated policy"
		}
	}
	return ""
}
