package control

import "testing"

func TestBrokersAreSecret(t *testing.T) {
	for _, name := range []string{"notify.brokers", "notify.broker_passwords"} {
		if IsPublicSetting(name) {
			t.Errorf("%s would be in the audit log, and unsealed on the mountpaths", name)
		}
	}
}
