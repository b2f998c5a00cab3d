package provision

import (
	"crypto/hmac"
	"crypto/sha256"
	"encoding/hex"
	"fmt"

	"github.com/ais/ais/cmap/control"
)

// A sole node applies its whole plan at every start. So does the founder of a cluster, which is alone until its public port opens.
//
// A node with peers applies only the variables that differ from its own last start. Say the root password goes from A to B while
// host 3 is off. Host 1 sees the change and stores B. Host 3 boots with A, as at its last start, and so leaves B alone. A node
// without a record of that start, such as one that has just joined, applies nothing.
//
// The record has a digest of each variable. It is keyed by a secret of the cluster, so the file does not help to guess a password.

// variable is one part of a plan. Its name is a key in the record, and the status shows those of the root key and the settings.
type variable string

const (
	rootVariable variable = "root key"
	keyCheck     variable = "check" // its digest tells whether the others were made with the same key
)

func settingVariable(name control.Name) variable { return variable(name) }
func bucketVariable(name string) variable        { return variable("bucket " + name) }

func (p *Provisioner) digest(values ...string) string {
	mac := hmac.New(sha256.New, p.DigestKey)
	_, _ = fmt.Fprintf(mac, "ais variable %q", values) // a hash does not fail
	return hex.EncodeToString(mac.Sum(nil))
}

func (p *Provisioner) digestPlan() map[variable]string {
	digests := map[variable]string{keyCheck: p.digest()}
	if p.plan.AccessKey != "" {
		digests[rootVariable] = p.digest(p.plan.AccessKey, p.plan.SecretKey)
	}
	for name, value := range p.plan.Settings {
		digests[settingVariable(name)] = p.digest(canonical(p.State.View().Config(), name, value))
	}
	for _, b := range p.plan.Buckets {
		digests[bucketVariable(b.Name)] = p.digest(b.Policy)
	}
	return digests
}

// due reports whether this start applies a variable of the plan.
func (p *Provisioner) due(v variable) bool {
	last := p.record.Variables
	return !p.HasPeers || last[keyCheck] == p.digests[keyCheck] && last[v] != p.digests[v]
}

// InEffect reports for the plan's root key and each of its settings whether the cluster has that value now.
func (p *Provisioner) InEffect() map[string]bool {
	view := p.State.View()
	inEffect := map[string]bool{}
	if p.plan.AccessKey != "" {
		k, ok := view.Key(p.plan.AccessKey)
		inEffect[string(rootVariable)] = ok && k.Root && !k.Disabled && p.secretOf(k) == p.plan.SecretKey
	}
	for name, value := range p.plan.Settings {
		inEffect[string(settingVariable(name))] = hasSetting(view.Config(), name, value)
	}
	return inEffect
}
