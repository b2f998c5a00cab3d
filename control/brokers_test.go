package control

import (
	"testing"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/cluster/feature"
)

func TestBrokersWaitForTheFinalizedUpgradeAndAreSecret(t *testing.T) {
	v := scripted(t, 1)
	v.level = feature.Brokers - 1
	for name, value := range map[string]string{"notify.brokers": "a=nats://n/events", "notify.broker_passwords": "a=b"} {
		if err := CheckLevel(v, ConfigSet{Values: map[string]string{name: value}}); !ais.IsKind(err, ais.Precondition) {
			t.Errorf("%s: got %v, want a refusal", name, err)
		}
		if IsPublicSetting(name) {
			t.Errorf("%s would be in the audit log, and unsealed on the mountpaths", name)
		}
	}
}
