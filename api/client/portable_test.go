package client_test

import (
	"os"
	"os/exec"
	"strings"
	"testing"
)

// The client and all that it imports must stay within this module, avoid system calls, and consist of the same files on
// every system. Such code builds wherever the standard library does; `make check` also compiles it.
func TestClientIsLightAndPortable(t *testing.T) {
	const module = "github.com/ais/ais"
	const format = `{{if not .Standard}}{{.ImportPath}} {{.Module.Path}} {{join .IgnoredGoFiles " "}}|{{join .Imports " "}}{{end}}`
	for _, system := range []string{"linux", "darwin", "windows"} {
		list := exec.CommandContext(t.Context(), "go", "list", "-deps", "-f", format, ".")
		list.Env, list.Stderr = append(os.Environ(), "GOOS="+system, "GOARCH=amd64"), t.Output()
		out, err := list.Output()
		if err != nil || !strings.Contains(string(out), module+"/api/client ") {
			t.Fatalf("go list for %s: %v\n%s", system, err, out)
		}
		for line := range strings.Lines(string(out)) {
			head, imports, _ := strings.Cut(line, "|")
			fields := strings.Fields(head)
			if fields[1] != module {
				t.Errorf("%s: the client depends on module %s", system, fields[1])
				continue
			}
			for _, ignored := range fields[2:] {
				if !strings.HasSuffix(ignored, "_miniature.go") { // a build for tests, on any system
					t.Errorf("%s: package %s has a file for other systems: %s", system, fields[0], ignored)
				}
			}
			for name := range strings.FieldsSeq(imports) {
				if name == "syscall" || name == "unsafe" || name == "C" {
					t.Errorf("%s: package %s imports %s", system, fields[0], name)
				}
			}
		}
	}
}
