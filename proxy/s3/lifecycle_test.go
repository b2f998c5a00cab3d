package s3

import (
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"
)

func TestLifecycleConfiguration(t *testing.T) {
	w := newWorld(t)
	w.bucket("aging-bucket")
	rules := func(inner string) string {
		return "<LifecycleConfiguration>" + inner + "</LifecycleConfiguration>"
	}
	rule := func(prefix, days string) string {
		return fmt.Sprintf("<Rule><ID>of %s</ID><Filter><Prefix>%s</Prefix></Filter><Status>Enabled</Status><Expiration><Days>%s</Days></Expiration></Rule>", prefix, prefix, days)
	}
	w.expect(400, "InvalidArgument", "PUT", "/aging-bucket?lifecycle", rules(rule("a", "0")))
	w.expect(400, "MalformedXML", "PUT", "/aging-bucket?lifecycle", rules(""))
	w.expect(404, "NoSuchLifecycleConfiguration", "GET", "/aging-bucket?lifecycle", "")
	w.expect(200, "", "PUT", "/aging-bucket?lifecycle", rules(rule("tmp", "3")))
	if got := w.expect(200, "", "GET", "/aging-bucket?lifecycle", ""); !strings.Contains(got.body, "<ID>of tmp</ID>") {
		t.Errorf("the rules: got %s", got.body)
	}
	due := time.Now().UTC().AddDate(0, 0, 3).Truncate(24 * time.Hour).Add(24 * time.Hour).Format(http.TimeFormat)
	for name, want := range map[string]string{"tmp1": `expiry-date="` + due + `", rule-id="of%20tmp"`, "other": ""} {
		for _, method := range []string{"PUT", "HEAD", "GET"} {
			if got := w.expect(200, "", method, "/aging-bucket/"+name, "").header.Get("X-Amz-Expiration"); got != want {
				t.Errorf("%s %s: got expiration %q, want %q", method, name, got, want)
			}
		}
	}
	w.expect(204, "", "DELETE", "/aging-bucket?lifecycle", "")
	w.expect(404, "NoSuchLifecycleConfiguration", "GET", "/aging-bucket?lifecycle", "")
}
