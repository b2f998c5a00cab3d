package prereq

import (
	"os"
	"testing"
)

// Root ends the test unless the process runs as root. The purpose completes the sentence "needs root".
func Root(t testing.TB, purpose string) {
	t.Helper()
	if os.Geteuid() != 0 {
		Missing(t, "root "+purpose)
	}
}

// Missing ends the test because the machine lacks something, such as "the program aws".
func Missing(t testing.TB, what string) {
	t.Helper()
	missing(t, what, os.Geteuid())
}

func missing(t testing.TB, what string, uid int) {
	t.Helper()
	if uid == 0 || os.Getenv("CI") != "" {
		t.Fatalf("needs %s (no test is left out as root or in CI; `make tools` installs the programs)", what)
	} else {
		t.Skipf("needs %s", what)
	}
}
