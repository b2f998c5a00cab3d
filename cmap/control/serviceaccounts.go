package control

import (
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
