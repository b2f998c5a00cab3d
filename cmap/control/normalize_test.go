package control

import (
	"strings"
	"testing"

	"github.com/ais/ais"
)

func TestNormalizeSetting(t *testing.T) {
	for _, c := range []struct{ name, typed, stored string }{
		{"volume.size", "10G", "10GiB"}, {"volume.size", "10Gi", "10GiB"}, {"volume.size", "10 GB", "10GB"},
		{"volume.size", "1.1GiB", "1181116006"}, {"volume.size", "1.5gib", "1.5gib"}, {"rebalance.bandwidth", "100MB/s", "100MB"},
		{"inspect.period", "7d", "168h"}, {"rebalance.enabled", "True", "true"}, {"rebalance.enabled", "off\r", "false"},
		{"jobs.tasks", "3.0", "3"}, {"vacuum.garbage", "40", "40%"}, {"bucket.policy", "EC = 4 + 2", "ec=4+2"},
		{"s3.domain", "S3.Example.com", "s3.example.com"}, {"s3.ownership", "objectwriter", "ObjectWriter"},
		{"net.trusted_proxies", "10.0.0.1 fd00::/8, ::1", "10.0.0.1/32,fd00::/8,::1/128"},
	} {
		if got, err := NormalizeSetting(c.name, c.typed); err != nil || got != c.stored {
			t.Errorf("%s=%s: got %q, %v, want %q", c.name, c.typed, got, err, c.stored)
		}
		if err := checkSetting("", c.name, c.stored); err != nil {
			t.Error(err)
		}
		// Released nodes refuse the typed form when they apply the command, so all nodes must.
		if c.typed != c.stored && checkSetting("", c.name, c.typed) == nil {
			t.Errorf("the control state takes %s=%s", c.name, c.typed)
		}
	}
	for _, c := range []struct{ name, typed, says string }{
		{"volume.size", "1T", "volume.size: 1TiB is out of range: use at most 64GiB"}, {"volume.size", "1,5G", "ambiguous"},
		{"volume.size", "1G/s", "not a size"}, {"inspect.period", "1M", "ambiguous"}, {"inspect.period", "1e9d", "too long"},
		{"vacuum.garbage", "0.3", "ambiguous"}, {"bucket.policy", "copies=1 2", "copies=N"},
		{"volume.sise", "1G", `did you mean "volume.size"`}, {"nothing", "1", "ais show config cluster"},
		{"notify.webhooks", "x=ftp://user:password@host", "not shown"},
	} {
		if _, err := NormalizeSetting(c.name, c.typed); !ais.IsKind(err, ais.Invalid) || !strings.Contains(err.Error(), c.says) {
			t.Errorf("%s=%s: got %v, want %q", c.name, c.typed, err, c.says)
		}
	}
}

func TestEveryLimitCanBeOff(t *testing.T) {
	for _, s := range settings {
		if got, err := NormalizeSetting(string(s.Name), "off"); strings.Contains(s.Help, "0 means no limit") && got != "0" {
			t.Errorf("%s=off: got %q, %v, want 0", s.Name, got, err)
		}
	}
}

func TestListsAndWordsForOff(t *testing.T) {
	const refused = "(refused)"
	for _, c := range []struct{ name, typed, want string }{
		{"s3.vault_key", "off", ""}, {"s3.vault_key", " None", ""}, {"s3.vault_key", "office", "office"}, {"s3.domain", "none", ""},
		{"notify.webhooks", "off", ""}, {"net.trusted_proxies", "no", ""}, {"bucket.quota_bytes", "none", "0"},
		{"rebalance.compression", "off", "never"}, {"s3.ownership", "none", "none"},
		{"rebalance.compression", "on", "always"}, {"bucket.compression", "True", "zstd"}, {"vacuum.copy_time", "off", "0"},
		{"rebalance.enabled", "disabled", "false"}, {"bucket.quota_bytes", "+10GiB", refused}, {"bucket.quota_objects", "+10", refused},
		{"feed.retention", "+1h", refused}, {"notify.webhook_timeouts", "a=+5m", refused},
		{"mountpath.sleep", "off", "0"}, {"s3.upload_expiry", "none", "0"},
		{"s3.kms_keys", "none", refused}, {"cluster.brake", "off", refused}, {"s3.kms_keys", "A, b", "A b"},

		{"notify.webhooks", "a=http://h/a\nb=http://h/b", "a=http://h/a b=http://h/b"},
		{"notify.webhooks", "a=http://h/a,b=http://h/b", refused},
		{"notify.webhooks", "a=http://h/a, b=http://h/b", refused},
		{"notify.webhooks", "a=http://h/a?x=1,y=2", "a=http://h/a?x=1,y=2"},
		{"notify.brokers", "a=nats://h/a,b=nats://h/b", refused},
		{"notify.brokers", "a=kafka://u@h1,h2/t?sasl=plain,b=kafka://h/t", refused},
		{"notify.brokers", "a=kafka://u@h1,h2/t?sasl=plain", "a=kafka://u@h1,h2/t?sasl=plain"},
		{"notify.broker_passwords", "a=hunter2,b=hunter3", refused},
		{"notify.broker_passwords", `a=hunter2,x b="q" c=y,`, `a=hunter2,x b="q" c=y,`},
		{"notify.broker_passwords", `a="hunter2,b=c"`, "a=hunter2,b=c"},
		{"notify.webhook_timeouts", "a=1m,b=2m", "a=1m b=2m"},
		{"notify.webhook_timeouts", "a=1m, b=2m", "a=1m b=2m"},
		{"notify.webhook_timeouts", "a=1,5m", refused},
		{"limits.user_requests", "ann=10,*=20", refused},
		{"limits.user_requests", "cn=ann,dc=org=10", "cn=ann,dc=org=10"},
	} {
		got, err := NormalizeSetting(c.name, c.typed)
		if ais.IsKind(err, ais.Invalid) && !strings.Contains(err.Error(), "hunter") {
			got = refused
		} else if err != nil {
			got = err.Error()
		}
		if got != c.want {
			t.Errorf("%s=%s: got %q, want %q", c.name, c.typed, got, c.want)
		}
	}
}

func TestStoredValuesKeepTheirMeaning(t *testing.T) {
	for _, c := range []struct{ name, stored, typed string }{
		{"s3.vault_key", "none", "none"}, {"s3.kms_keys", "a,b", "a,b"},
		{"notify.broker_passwords", "a=x,b=y", "a=x,b=y c=z"},
	} {
		if got := newConfig(values{c.name: c.stored}).Get(Name(c.name)).Text(); got != c.stored {
			t.Errorf("%s=%s is loaded as %q", c.name, c.stored, got)
		}
		if got, err := NormalizeChange(c.name, c.typed, c.stored); err != nil || got != c.typed {
			t.Errorf("%s=%s over %s: got %q, %v, want it unchanged", c.name, c.typed, c.stored, got, err)
		}
	}
}
