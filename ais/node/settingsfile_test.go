package node

import (
	"os"
	"path/filepath"
	"reflect"
	"strings"
	"testing"
)

func TestConfigurationFileAsPeopleSaveIt(t *testing.T) {
	read := func(text string) (Config, error) {
		path := filepath.Join(t.TempDir(), "ais.toml")
		if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
		return ReadConfig(Sources{File: path, Flags: map[string][]string{"dir": {"d"}}, Getenv: func(string) string { return "" }})
	}
	c, err := read("\ufeffzone = \"a\"\r\nallow-shared-filesystem = \"Yes\"\r\n")
	if err != nil || c.Zone != "a" || !c.AllowSharedFilesystem {
		t.Errorf("got zone %q, %v, %v", c.Zone, c.AllowSharedFilesystem, err)
	}
	for text, want := range map[string]string{
		"# tls_cert = 1\n  tls_cert = 'x'":      `ais.toml: line 2, column 3: unknown key "tls_cert": did you mean "tls-cert"?`,
		"\n[node]\nzone = 'a'":                  `line 2, column 2: unknown key "node": the file has no sections`,
		"rebalance.enabled = false":             "ais config cluster",
		"\nzone = rack":                         `ais.toml: line 2, column 8: `,
		"zone =\u00a0'a'":                       "line 1, column 7: unexpected character U+00A0",
		"zone: a":                               `key = "value"`,
		"\n\nallow-shared-filesystem = 'maybe'": `line 3, column 1: allow-shared-filesystem: "maybe" is not a boolean`,
	} {
		if _, err := read(text); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: got %v, want %q", text, err, want)
		}
	}
}

func TestEnvironmentAsPeopleTypeIt(t *testing.T) {
	c, err := ReadConfig(Sources{Getenv: environment("AIS_DIR", "d", "AIS_LISTEN", "127.0.0.1:9000\r", "AIS_ROLES", "Proxy, Target",
		"AIS_LOG_FORMAT", "JSON", "AIS_LOG_LEVEL", "WARNING\r", "AIS_ALLOW_SHARED_FILESYSTEM", "on")})
	if err != nil || c.Listen != "127.0.0.1:9000" || c.Roles.String() != "proxy,target" || c.LogFormat != "json" || c.LogLevel.String() != "WARN" || !c.AllowSharedFilesystem {
		t.Errorf("got %+v, %v", c, err)
	}
}

func TestListsInTheFileAreArrays(t *testing.T) {
	read := func(text string) (Config, error) {
		path := filepath.Join(t.TempDir(), "ais.toml")
		if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
		return ReadConfig(Sources{File: path, Getenv: environment("AIS_DIR", "/d")})
	}
	c, err := read("roles = [\r\n  'proxy',\r\n  'Worker',\r\n]\r\njoin = []\r\nbootstrap = ['a:1', 'b:1']\r\nmountpath = []\r\n")
	if err != nil || c.Roles.String() != "proxy,worker" || c.Join != nil || len(c.Bootstrap) != 2 {
		t.Errorf("got %+v, %v", c, err)
	}
	for text, want := range map[string]string{
		"roles = ['proxy', 1]": "roles: want a string or an array of strings",
		"roles = ['disk']":     `"disk"`,
		"roles = []":           "roles",
		"zone = ['a']":         "zone: want a string",
		"zone = []":            "zone: want a string",
	} {
		if _, err := read(text); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: got %v, want %q", text, err, want)
		}
	}
}

func TestEnvironmentFileWithCRLF(t *testing.T) {
	dir := t.TempDir()
	secret := filepath.Join(dir, "secret")
	if err := os.WriteFile(secret, []byte("a secret of some length"), 0o600); err != nil {
		t.Fatal(err)
	}
	read := func(lineEnd string) Config {
		get := environment("AIS_DIR", dir+"/node", "AIS_MOUNTPATH", dir+"/a, "+dir+"/b", "AIS_ZONE", "r1", "AIS_ROOT_ACCESS_KEY", testKey,
			"AIS_ROOT_SECRET_KEY", testSecret, "AIS_CLUSTER_SECRET_FILE", secret, "AIS_TLS_CERT", "c", "AIS_TLS_KEY", "k", "AIS_MEMORY", "1GiB")
		c, err := ReadConfig(Sources{Getenv: func(name string) string { return get(name) + lineEnd }})
		if err != nil {
			t.Fatal(err)
		}
		return c
	}
	want := read("")
	if got := read("\r"); !reflect.DeepEqual(got, want) || want.Mountpaths[1] != dir+"/b" {
		t.Errorf("got %+v, want %+v", got, want)
	}
	// An earlier release has stored data under the names as they were given.
	for _, name := range []string{"/node\r", "/old\r"} {
		if err := os.Mkdir(dir+name, 0o700); err != nil {
			t.Fatal(err)
		}
	}
	c, err := ReadConfig(Sources{Getenv: environment("AIS_DIR", dir+"/node\r", "AIS_MOUNTPATH", dir+"/a,"+dir+"/old\r")})
	if err != nil || c.Dir != dir+"/node\r" || c.Mountpaths[1] != dir+"/old\r" {
		t.Errorf("with existing directories: got %q, %q, %v", c.Dir, c.Mountpaths, err)
	}
}
