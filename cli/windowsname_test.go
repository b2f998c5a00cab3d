package cli

import "testing"

func TestValidOnWindows(t *testing.T) {
	for want, names := range map[bool][]string{
		true:  {"a", "report 2026.pdf", ".hidden", "console", "nullable.txt", "com10", "größe"},
		false: {`..\x`, `a\b`, "C:", "a:stream", "what?", "a.", "a ", "NUL", "nul.txt", "Con .tar.gz", "LPT1", "com²", "a\tb"},
	} {
		for _, name := range names {
			if got := validOnWindows(name); got != want {
				t.Errorf("validOnWindows(%q) = %v, want %v", name, got, want)
			}
		}
	}
}
