package node

import (
	"strings"
	"testing"
)

func TestISCSIAddresses(t *testing.T) {
	for flags, want := range map[string]string{
		"":                                 " ",
		"iscsi=true":                       "127.0.0.1:8084 127.0.0.1:8085",
		"iscsi=true iscsi-portal=:3260":    ":3260 127.0.0.1:8085",
		"iscsi-access=:3261":               " :3261",
		"iscsi=true roles=target join=h:1": " 127.0.0.1:8085",
		"iscsi-portal=:3260 roles=target join=h:1": "only a proxy",
		"iscsi-advertise=service:3260":             "runs no portal",
		"iscsi=true iscsi-advertise=:3260":         "give HOST:PORT",
		"iscsi-access=3261":                        "give HOST:PORT",
		"iscsi=true listen=:65531":                 "set --iscsi-access",
	} {
		given := map[string][]string{"dir": {"dir"}}
		for flag := range strings.FieldsSeq(flags) {
			name, value, _ := strings.Cut(flag, "=")
			given[name] = []string{value}
		}
		c, err := ReadConfig(Sources{Flags: given, Getenv: func(string) string { return "" }})
		if got := c.ISCSIPortal + " " + c.ISCSIAccess; err == nil && got != want || err != nil && (want == " " || !strings.Contains(err.Error(), want)) {
			t.Errorf("%s: got %q, %v, want %q", flags, got, err, want)
		}
	}
}
