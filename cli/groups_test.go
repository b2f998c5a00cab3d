package cli

import (
	"strings"
	"testing"
)

func TestEveryCommandHasAGroup(t *testing.T) {
	root, _ := newRoot(Surroundings{Getenv: func(string) string { return "" }})
	root.InitDefaultHelpCmd()
	for _, c := range root.Commands() {
		if !c.Hidden && !root.ContainsGroup(c.GroupID) {
			t.Errorf("%s has no group: add it with addGroup", c.CommandPath())
		}
	}

	commands, _, _ := strings.Cut(root.UsageString(), "\n\nFlags:")
	last := commands[strings.LastIndex(commands, "\n\n"):]
	for _, want := range []string{"\nTest tools:\n", "\n  bench ", "\n  sim ", "\n  thrash "} {
		if !strings.Contains(last, want) {
			t.Errorf("the last group of the help lacks %q:%s", want, last)
		}
	}
}
