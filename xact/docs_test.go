package xact

import (
	"os"
	"strings"
	"testing"
)

func TestTheManualMatchesTheCode(t *testing.T) {
	read := func(name string) string {
		b, err := os.ReadFile(name)
		if err != nil {
			t.Fatal(err)
		}
		return string(b)
	}
	manual := read("../docs/jobs.md")
	for _, k := range All() {
		_, row, _ := strings.Cut(manual, "\n| `"+k.Name+"` | ")
		if !strings.HasPrefix(row, k.Way.String()+" |") {
			t.Errorf("docs/jobs.md has no row for the %s kind %s", k.Way, k.Name)
		}
	}
}
