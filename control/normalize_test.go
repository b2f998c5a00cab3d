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
		{"s3.kms_keys", " A,b ", " A,b "}, {"net.trusted_proxies", "10.0.0.1 fd00::/8, ::1", "10.0.0.1/32,fd00::/8,::1/128"},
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
