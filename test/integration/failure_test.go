package integration

import (
	"strings"
	"sync"
	"testing"
)

// failures has the first noted failure of each top-level test, by its name.
var failures sync.Map

func topLevel(t testing.TB) string {
	name, _, _ := strings.Cut(t.Name(), "/")
	return name
}

func noteFailure(t testing.TB, text string) { failures.LoadOrStore(topLevel(t), text) }

// repeatFailure prints a noted failure again after the nodes' logs, for readers who see only the end of the output.
func repeatFailure(t testing.TB) {
	if text, ok := failures.Load(topLevel(t)); ok && t.Failed() {
		t.Logf("the failure was: %s", text)
	}
}
