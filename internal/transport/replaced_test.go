package transport

import (
	"strings"
	"testing"
	"time"
)

func TestReplacedNodeIsNotDialedForAWhile(t *testing.T) {
	var l tlsLinks
	old, noted := Address{Node: 2, Host: "no port, so it cannot be dialed"}, time.Now().Add(time.Hour)
	l.replaced.note(old, 3, noted)
	if _, _, err := l.Dial(t.Context(), old); err == nil || !strings.Contains(err.Error(), "answers") {
		t.Errorf("got %v, want to be told which node answers", err)
	}
	if _, ok := l.replaced.by(Address{Node: 3, Host: old.Host}, noted); ok {
		t.Error("the new node at the address is not dialed")
	}
	if _, ok := l.replaced.by(old, noted.Add(replacedFor)); ok {
		t.Error("the old node is never dialed again")
	}
}
