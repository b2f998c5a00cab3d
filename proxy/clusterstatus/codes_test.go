package clusterstatus

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

func read(t *testing.T, path string) string {
	t.Helper()
	text, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

func TestEveryCodeHasOneKind(t *testing.T) {
	declared := regexp.MustCompile(`code = "(.+)"`).FindAllStringSubmatch(read(t, "codes.go"), -1)
	for _, match := range declared {
		if code(match[1]).position() < 0 {
			t.Errorf("%s has no row in kinds", match[1])
		}
	}
	if len(declared) != len(kinds) {
		t.Errorf("got %d kinds for %d codes", len(kinds), len(declared))
	}
}

// The manual has a row for each code, with its severity, and quotes only words that the source has.
func TestTheManualHasEveryCode(t *testing.T) {
	var source strings.Builder
	for _, folder := range []string{".", "../../api/client", "../../cmap/consensus", "../../cmap/consensus/detector", "../../cmap/keyring",
		"../../xact/archive", "../../xact/inspect", "../../xact/replicate/sitesettings"} {
		files, err := filepath.Glob(folder + "/*.go")
		if err != nil {
			t.Fatal(err)
		}
		for _, file := range files {
			if !strings.HasSuffix(file, "_test.go") {
				source.WriteString(read(t, file))
			}
		}
	}
	_, tables, _ := strings.Cut(read(t, "../../docs/reference/status.md"), "\n## Status notes")
	tables, _, _ = strings.Cut(tables, "\n## ")
	severities := map[code]string{}
	quoted := regexp.MustCompile("`([^`]+)`")
	for _, row := range regexp.MustCompile("(?m)^\\| `([a-z-]+)` \\| (\\w+) \\|([^|]*)\\|").FindAllStringSubmatch(tables, -1) {
		severities[code(row[1])] = row[2]
		for _, quote := range quoted.FindAllStringSubmatch(row[3], -1) {
			if !strings.Contains(source.String(), quote[1]) {
				t.Errorf("%s: no note contains %q", row[1], quote[1])
			}
		}
	}
	for _, k := range kinds {
		if got := severities[k.code]; got != k.severity {
			t.Errorf("docs/reference/status.md: got the severity %q for %s, want a row with %q", got, k.code, k.severity)
		}
		delete(severities, k.code)
	}
	for c := range severities {
		t.Errorf("docs/reference/status.md: there is no code %s", c)
	}
}
