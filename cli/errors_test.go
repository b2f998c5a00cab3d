package cli

import (
	"strings"
	"syscall"
	"testing"
)

func TestABusyPortNamesTheFlagOfEachServerCommand(t *testing.T) {
	got := explain(syscall.EADDRINUSE, testGlobals())
	for _, flag := range []string{"--listen", "--address", "--console-address", "--port"} {
		if !strings.Contains(got, flag) {
			t.Errorf("got %q, want %s in it", got, flag)
		}
	}
}
