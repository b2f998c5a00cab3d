package apply

import (
	"cmp"
	"fmt"
	"net/http"
	"net/http/httptest"
	"regexp"
	"runtime"
	"strings"
	"testing"

	api "github.com/ais/ais/api/client"
)

// replies is a cluster that answers each path with a fixed JSON text.
type replies map[string]string

func (all replies) RoundTrip(r *http.Request) (*http.Response, error) {
	w := httptest.NewRecorder()
	_, err := w.WriteString(cmp.Or(all[r.URL.Path], "{}"))
	return w.Result(), err
}

// prune returns the steps and notes of a plan with --prune, or its error.
func (all replies) prune(t *testing.T, caller, text string) string {
	t.Helper()
	all["/v1/whoami"] = fmt.Sprintf(`{"user": %q, "access_key": "TEMPORARY", "actions": ["ais-admin:ViewUsers", "ais-admin:Administer"]}`, caller)
	c, err := api.New(api.Options{Endpoint: "http://127.0.0.1", AccessKey: "a", Secret: "s", Transport: all})
	if err != nil {
		t.Fatal(err)
	}
	f, err := parse(text)
	if err != nil {
		t.Fatal(err)
	}
	plan, err := NewPlan(t.Context(), c, f, Options{Prune: true})
	if err != nil {
		return err.Error()
	}
	var lines []string
	for _, change := range plan.Changes() {
		lines = append(lines, change.Lines()[0])
	}
	return strings.Join(append(lines, plan.Notes...), "; ")
}

func TestCallerKeepsItsRightsToTheEnd(t *testing.T) {
	t.Parallel()
	cluster := replies{
		"/v1/groups": `{"groups": [{"name": "ops", "policies": ["admin"]}]}`,
		"/v1/users":  `{"users": [{"name": "boss", "groups": ["ops"], "policies": ["ownbuckets"]}]}`,
		"/v1/keys":   `{"keys": [{"access_key": "BOSS", "user": "boss"}]}`,
		"/v1/identity": `{"providers": [{"name": "corp", "kind": "oidc", "url": "https://127.0.0.1", "client_id": "ais",
			"rules": [{"match": {"groups": "it"}, "groups": ["ops"]}]}]}`,
		"/v1/policies": `{"policies": [{"name": "ownbuckets", "canned": true, "document": {}}]}`,
	}
	const deny = "{Statement: [{Effect: Deny, Action: 's3:GetObject', Resource: '*'}]}"
	for _, c := range []struct{ caller, file, want string }{
		{"root", "groups: [{name: ops}]", "~ group ops; + bucket new"},
		{"boss", "groups: [{name: ops}]", "+ bucket new; ~ group ops"},
		{"boss", "users: [{name: boss, inline: {d: " + deny + "}}]", "+ bucket new; ~ user boss"},
		{"boss", "groups: [{name: ops}]\nusers: [{name: boss, policies: [admin]}]", "~ user boss; + bucket new; ~ group ops"},
		{"boss", "users: [{name: boss, groups: []}]\ngroups: []\nidentity: []", "f:1: user boss: this may end the rights of boss"},
		{"boss", "users: [{name: boss, groups: [ops], keys: []}]", "+ bucket new; key BOSS is not in the file, but is kept"},
		{"boss", "users: []", "+ bucket new; user boss is not in the file, but is kept"},
		{"corp:amy", "identity: []\nusers: []\ngroups: []", "+ bucket new; - user boss; provider corp is not in the file, but is kept"},
		{"corp:amy", "groups: [{name: ops}]", "+ bucket new; ~ group ops"},
		{"corp:amy", "identity: [{name: corp, client_id: ais}]", "+ bucket new; ~ provider corp"},
		{"corp:amy", "identity: [{name: corp, client_id: other, rules: [{match: {groups: it}, groups: [ops]}]}]", "+ bucket new; ~ provider corp"},
		{"corp:amy", "identity: [{name: corp, client_id: ais, rules: [{match: {groups: it}, policies: [admin]}]}]", "~ provider corp; + bucket new"},
	} {
		if got := cluster.prune(t, c.caller, c.file+"\nbuckets: [{name: new}]"); !strings.HasPrefix(got, c.want) {
			t.Errorf("%s applies %q: got %q, want %q", c.caller, c.file, got, c.want)
		}
	}
}

func TestOnlyWhatIsWrittenIsChecked(t *testing.T) {
	t.Parallel()
	const doubtful = `{"Statement": [{"Effect": "Deny", "Action": "*", "Resource": "*", "Condition": {"DateLessThan": {"aws:CurrentTime": "soon"}}}]}`
	cluster := replies{
		"/v1/policies": `{"policies": [{"name": "old", "document": ` + doubtful + `}, {"name": "ownbuckets", "canned": true, "document": {}}]}`,
		"/v1/users":    `{"users": [{"name": "amy", "email": "a@corp.test"}]}`,
	}
	for file, want := range map[string]string{
		"policies: [{name: old, document: " + doubtful + "}]\ngroups: [{name: g}]":  "+ group g",
		"policies: [{name: new, document: " + doubtful + "}]":                       "f:1: policy new: document: ",
		"users: [{name: amy, inline: {own: " + doubtful + "}}]":                     "f:1: user amy: inline: own: ",
		"buckets:\n- name: abc\n  lifecycle:\n  - {Status: Enabled, Filter: {}}":    "f:3: bucket abc: lifecycle: At least one action",
		"users: [{name: bob, email: a@corp.test}]":                                  "f:1: user bob: user amy has this email",
		"users: [{name: amy, email: b@corp.test}, {name: bob, email: a@corp.test}]": "~ user amy; + user bob",
	} {
		if got := cluster.prune(t, "root", file); !strings.HasPrefix(got, want) {
			t.Errorf("%q: got %q, want %q", file, got, want)
		}
	}
}

func TestPruningDoesNotFinalizeAnUpgrade(t *testing.T) {
	t.Parallel()
	cluster := replies{"/v1/config": `{"settings": [{"name": "upgrade.finalize_after", "value": "0s", "set": true}]}`}
	for file, want := range map[string]string{
		"config: {}":                            "",
		"config: {upgrade.finalize_after: 30d}": "~ config",
	} {
		if got := cluster.prune(t, "root", file); got != want {
			t.Errorf("%q: got %q, want %q", file, got, want)
		}
	}
}

func TestNamesOfTheCluster(t *testing.T) {
	t.Parallel()
	cluster := replies{
		"/v1/users":    `{"users": [{"name": "amy"}, {"name": "staff:JSmith", "id": "staff~0.1:JSmith", "display_name": "John", "provider": "staff"}]}`,
		"/v1/identity": `{"providers": [{"name": "staff", "kind": "ldap"}]}`,
		"/v1/keys":     `{"keys": [{"access_key": "OLD", "user": "amy", "expires": "2200-01-01T00:00:00Z"}, {"access_key": "NEW", "user": "amy", "replaces": ["OLD"]}]}`,
	}
	const amy = "users: [{name: amy, policies: [], keys: "
	for file, want := range map[string]string{
		"buckets: [{name: abc, owner: 'staff:jsmith', acl: [{ID: 'staff~0.1:JSmith', Permission: READ}]}]": `^\+ bucket abc$`,
		"buckets: [{name: abc, owner: 'staff:john'}]":                                                      "is a display name.* write staff:JSmith",
		"buckets: [{name: abc, owner: 'staff:eve'}]":                                                       `^\+ bucket abc; .*no sign-in of "staff:eve"`,
		amy + "[{access_key: OLD, secret_key: {env: SET}, expires: none}]}]":                               "key OLD of user amy is skipped.* it has replaced key OLD",
		amy + "[{access_key: OLD, disabled: true}]}]":                                                      "^f:1: key OLD: it was rotated to NEW",
		amy + "[{access_key: OLD, disabled: true, expires: none}, {access_key: NEW}]}]":                    "^~ key OLD",
	} {
		if got := cluster.prune(t, "root", file); !regexp.MustCompile(want).MatchString(got) {
			t.Errorf("%q: got %q, want %q", file, got, want)
		}
	}
}

// It measures allocated bytes, which do not depend on the machine, and so it must not run beside other tests.
func TestCostIsLinear(t *testing.T) {
	cost := func(count int) uint64 {
		each := func(format string) string {
			items := make([]string, count)
			for i := range items {
				items[i] = fmt.Sprintf(format, i)
			}
			return "[" + strings.Join(items, ",") + "]"
		}
		cluster := replies{"/v1/users": `{"users": ` + each(`{"name": "old%d"}`) + "}", "/v1/groups": `{"groups": ` + each(`{"name": "g%d"}`) + "}"}
		file := "groups: []\nusers: " + each("{name: u%d, policies: []}") + "\nbuckets: " + each("{name: bucket%d, acl: [{ID: u%[1]d, Permission: READ}]}")
		var before, after runtime.MemStats
		runtime.ReadMemStats(&before)
		if got := cluster.prune(t, "root", file); strings.Count(got, ";") != 4*count-1 {
			t.Fatalf("got %.200s, want %d changes", got, 4*count)
		}
		runtime.ReadMemStats(&after)
		return after.TotalAlloc - before.TotalAlloc
	}
	if small, large := cost(50), cost(500); large > 12*small {
		t.Errorf("got %d bytes for 50 users, and %d for 500", small, large)
	}
}

func TestStoredSettingsKeepTheirMeaning(t *testing.T) {
	t.Parallel()
	const joined = "a=http://h/a,b=http://h/b"
	cluster := replies{"/v1/config": `{"settings": [{"name": "s3.vault_key", "value": "none", "set": true},
		{"name": "notify.webhooks", "value": "` + joined + `", "set": true}]}`}
	for file, want := range map[string]string{
		"{s3.vault_key: none, notify.webhooks: '" + joined + "'}":  "+ group g",
		"{s3.vault_key: off, notify.webhooks: '" + joined + "'}":   "~ config",
		"{s3.vault_key: none, notify.webhooks: 'c" + joined + "'}": "f:1: config: notify.webhooks: ",
	} {
		if got := cluster.prune(t, "root", "config: "+file+"\ngroups: [{name: g}]"); !strings.HasPrefix(got, want) {
			t.Errorf("%s: got %q, want %q", file, got, want)
		}
	}
}
