package mountpath

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestLockTellsContainersApart(t *testing.T) {
	name := filepath.Join(t.TempDir(), "lock")
	lock, err := LockFile(name)
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = lock.Close() }()
	for namespace, want := range map[string]string{"pid:[1]": " in another container or PID namespace", "": ""} {
		if err := os.WriteFile(name, fmt.Appendf(nil, "%d\n%s", os.Getpid(), namespace), 0o600); err != nil {
			t.Fatal(err)
		}
		want = fmt.Sprintf("held by process %d%s", os.Getpid(), want)
		if _, err := LockFile(name); err == nil || !strings.HasSuffix(err.Error(), want) {
			t.Errorf("the same pid in the namespace %q: got %v, want %q", namespace, err, want)
		}
	}
}
