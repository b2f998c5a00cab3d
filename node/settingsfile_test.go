package node

import (
	"os"
	"path/filepath"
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
