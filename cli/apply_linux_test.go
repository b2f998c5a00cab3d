package cli

import (
	"os"

	"github.com/rogpeppe/go-internal/testscript"
)

// expand FILE…: replaces the variables in files by their values.
func expandFiles(ts *testscript.TestScript, _ bool, args []string) {
	for _, name := range args {
		ts.Check(os.WriteFile(ts.MkAbs(name), []byte(os.Expand(ts.ReadFile(name), ts.Getenv)), 0o600))
	}
}
