package apply

import (
	"strings"
	"testing"
)

func parse(text string) (*File, error) {
	return Parse(Source{Name: "f", Text: []byte(text), Dir: "testdata", Getenv: func(name string) string { return map[string]string{"SET": "a-long-secret\r\n"}[name] }})
}

func TestErrorsNameTheirLine(t *testing.T) {
	t.Parallel()
	for text, want := range map[string]string{
		"":                                           "f:1: the file is empty",
		"bucket: []":                                 `f:1: unknown key "bucket": did you mean "buckets"?`,
		"users: []\nusers: []":                       `f:2: invalid YAML: mapping key "users" already defined`,
		"users: []\n---\nbuckets: []":                "f:2: a second document",
		"buckets:\n\t- name: abc":                    "f:2: a tab or a no-break space",
		"config:\n  cluster.lease:\u00a05s":          "f:2: a tab or a no-break space",
		"x-a: &a [*a]":                               "contains itself",
		"buckets:\n- name: abc\n- name: abc":         "f:3: bucket abc is already listed in line 2",
		"buckets:\n- abc":                            "f:2: each bucket needs the key name",
		"buckets:\n- name: A_B":                      "f:2: ",
		"buckets:\n- name: abc\n  policy:":           "f:3: bucket abc: policy has no value",
		"buckets:\n- name: abc\n  policy: copies=99": "f:3: bucket abc: policy: ",
		"buckets:\n- name: abc\n  quota_bytes: -1":   "f:3: bucket abc: quota_bytes: ",
		"buckets:\n- name: abc\n  lifecycle:\n  - Status: Enabled\n    Expiry: {}":                                            `f:5: bucket abc: lifecycle: unknown key "Expiry"`,
		"buckets:\n- name: abc\n  tags: {'aws:x': y}":                                                                         "f:3: bucket abc: tags: \"aws:x\": the prefix aws: is reserved",
		"buckets:\n- name: abc\n  website: {RedirectAllRequestsTo: {HostName: h, Protocol: ftp}}":                             "f:3: bucket abc: website: the Protocol is",
		"buckets:\n- name: abc\n  website: {IndexDocument: {Suffix: i}, RoutingRules: [{Redirect: {HttpRedirectCode: 200}}]}": "website: rule 1: HttpRedirectCode",
		"config:\n  cluster:\n    lease: soon":                                                                                "f:3: config: cluster.lease: ",
		"config:\n  cluster: {lease: 5s}\n  cluster.lease: 6s":                                                                "f:3: config: cluster.lease is already set in line 2",
		"policies:\n- name: p\n  document: {Statement: [{Effect: Maybe}]}":                                                    "f:3: policy p: document: ",
		"remotes:\n- name: r\n  secret_key: {env: UNSET}":                                                                     "f:3: remote r: secret_key: the variable UNSET is not set",
		"remotes:\n- name: r\n  secret_key: ${SET}":                                                                           "f:3: remote r: secret_key: variables are not expanded: write {env: SET}",
		"remotes:\n- name: r\n  secret_key: {file: absent}":                                                                   "f:3: remote r: secret_key: open testdata/absent",
	} {
		if _, err := parse(text); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: got %v, want %q", text, err, want)
		}
	}
}

func TestSyntaxErrorsNameTheirOwnLine(t *testing.T) {
	t.Parallel()
	const before = "users: [\n  {name: a},\n]\nbuckets:\n  - name: abc\n    feed: true\n"
	for _, line := range []string{"   tags: {}", "     tags: {}", "\ttags: {}", "    tags: {a: b", "    tags: *absent", "    tags: 'a", "    tags", " users: []"} {
		for _, after := range []string{"", "\n", "\n  - name: def\n    feed: true\n"} {
			if _, err := parse(before + line + after); err == nil || !strings.Contains(err.Error(), "f:7: invalid YAML") {
				t.Errorf("%q: got %v, want line 7", line+after, err)
			}
		}
	}
}

func TestValuesHaveOneSpelling(t *testing.T) {
	t.Parallel()
	f, err := parse("\ufeff---\r\nx-common: &common {versioning: Yes, policy: 'EC = 4+2', feed: true}\r\n" +
		"buckets:\r\n- {<<: *common, name: 007, feed: off, quota_bytes: 1024Mi, tags: {n: 010}}\r\n" +
		"config: {cluster.lease: 60s}\r\nremotes: [{name: r, url: 'HTTP://Host/', secret_key: {env: SET}}]\r\n---\r\n")
	if err != nil {
		t.Fatal(err)
	}
	bucket, remote := f.listed(sectionBuckets, "007"), f.sections[sectionRemotes][0]
	for _, c := range []struct {
		value any
		want  string
	}{
		{bucket.values["versioning"], "enabled"}, {bucket.values["policy"], "ec=4+2"}, {bucket.values["feed"], "false"},
		{bucket.values["quota_bytes"], "1GiB"}, {bucket.values["tags"], `{"n": "010"}`},
		{f.sections[sectionConfig][0].values["cluster.lease"], "1m"},
		{remote.values["url"], "http://host"}, {remote.values["secret_key"], "(secret)"}, {remote.secret("secret_key").value, "a-long-secret"},
	} {
		if got := show(c.value); got != c.want {
			t.Errorf("got %s, want %s", got, c.want)
		}
	}
}

func TestThePolicyAutoKeepsItsName(t *testing.T) {
	if got, err := parseRedundancy(" Auto"); got != "auto" || err != nil {
		t.Errorf("got %q, %v", got, err)
	}
}
