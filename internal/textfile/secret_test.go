package textfile

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/ais/ais"
)

func TestReadSecret(t *testing.T) {
	for _, c := range []struct{ name, contents, want, problem string }{
		{name: "bare", contents: "a b", want: "a b"},
		{name: "line ends", contents: "a b\r\n\n", want: "a b"},
		{name: "byte order mark", contents: "\ufeffa b\r\n", want: "a b"},
		{name: "UTF-16", contents: "\xff\xfea\x00 \x00b\x00\r\x00\n\x00", want: "a b"},
		{name: "blank", contents: "\ufeff\n", problem: "is empty"},
		{name: "too large", contents: strings.Repeat("a", secretMax+1), problem: "larger than"},
	} {
		path := filepath.Join(t.TempDir(), "secret")
		if err := os.WriteFile(path, []byte(c.contents), 0o600); err != nil {
			t.Fatal(err)
		}
		got, err := ReadSecret(path)
		if got != c.want || (err != nil) != (c.problem != "") || err != nil && !strings.Contains(err.Error(), c.problem) {
			t.Errorf("%s: got %q, %v; want %q, %q", c.name, got, err, c.want, c.problem)
		}
	}
	for _, path := range []string{t.TempDir(), filepath.Join(t.TempDir(), "missing")} {
		if _, err := ReadSecret(path); !ais.IsKind(err, ais.Invalid) || !strings.Contains(err.Error(), path) {
			t.Errorf("%s: got %v, want Invalid with the path", path, err)
		}
	}
}
