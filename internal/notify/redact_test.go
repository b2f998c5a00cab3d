package notify

import (
	"strings"
	"testing"
)

func TestRedactedListCanBeWrittenBack(t *testing.T) {
	const stored, added = "a=https://user:hunter2@example.org/in?token=hunter2", " b=https://example.org/b"
	shown := Redact(stored, false)
	if strings.Contains(shown, "hunter2") || Redact(stored, true) != "a=REDACTED" {
		t.Errorf("shown as %q and %q", shown, Redact(stored, true))
	}
	if got, err := Unredact(shown+added, stored); err != nil || got != stored+added {
		t.Errorf("written back as %q, %v", got, err)
	}
	if _, err := Unredact(strings.Replace(shown, "/in", "/out", 1), stored); err == nil {
		t.Error("an edited entry was accepted without its secret")
	}
	if _, err := ParseWebhooks("https://user:hunter2@example.org"); err == nil || strings.Contains(err.Error(), "hunter2") {
		t.Errorf("got %v", err)
	}
}
