package control

import (
	"cmp"
	"strings"
	"testing"

	"github.com/ais/ais"
)

func TestDomainsThatHideANodeAreRefused(t *testing.T) {
	n := node(1, ais.RoleProxy, Level)
	n.Addresses.Public = "Node1.example.com:8080"
	v := walk(t, scripted(t, 1), []step{{NodeJoin{n}, 0, ""}})
	for _, name := range []Name{S3Domain, S3WebsiteDomain} {
		for domain, refused := range map[string]bool{"0.0.1": true, "example.com": true, "node1.example.com": false, "s3.example.com": false, "": false} {
			c := ConfigSet{Values: map[string]string{string(name): domain}}
			if err := cmp.Or(Check(c), CheckState(v, c)); (err != nil) != refused {
				t.Errorf("%s=%s: got %v, want it refused: %v", name, domain, err, refused)
			}
			stored, _, _ := v.Apply(v.index+1, c)
			if got := reread(t, stored).Config().Get(name).Text(); got != domain {
				t.Errorf("stored %s=%s loads as %q", name, domain, got)
			}
		}
	}
}

func TestWebhookErrorsHideTheURL(t *testing.T) {
	const url = "://user:hunter2@host/"
	for _, value := range []string{"a=ftp" + url, "http" + url, "a=http" + url + "\n", "http" + url + "?x=http://h", "a=http" + url + strings.Repeat("x", valueMax)} {
		if err := Check(ConfigSet{Values: map[string]string{"notify.webhooks": value}}); err == nil || strings.Contains(err.Error(), "hunter2") {
			t.Errorf("%.40q: got %v, want an error without the password", value, err)
		}
	}
}
