package nodedir

import (
	"crypto/rand"
	"os"
	"path/filepath"
	"testing"

	"github.com/ais/ais/cmap/raftlog"
	"github.com/ais/ais/internal/disk"
	"github.com/ais/ais/internal/machine"
	"github.com/ais/ais/internal/seal"
)

func mustSucceed(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// Each case has a key that the first release wrapped with the secret as it was spelled then.
func TestKeysOpenWithAnySpellingOfTheSecret(t *testing.T) {
	t.Parallel()
	const secret = "a secret of the test"
	for _, c := range []struct{ name, wrappedWith, stored, given string }{
		{"same environment", secret + "\n", secret + "\n", secret + "\n"},
		{"from the file", " " + secret + "\n", " " + secret + "\n", ""},
		{"another node's line end", secret + "\n", secret, secret},
		{"changed secret", "two\nlines", "two\nlines", secret},
	} {
		dir := t.TempDir()
		mustSucceed(t, os.WriteFile(filepath.Join(dir, secretBase), []byte(c.stored+"\n"), 0o600))
		key, err := seal.Generate(rand.Reader)
		mustSucceed(t, err)
		wrapped, err := key.Wrap(rand.Reader, c.wrappedWith)
		mustSucceed(t, err)
		d := &Dir{Boot: &raftlog.Boot{}, Config: Config{Machine: &machine.Machine{FS: disk.OS()}, Path: dir, Secret: c.given}}
		mustSucceed(t, d.OpenSecret())
		_, used, err := d.ClusterSecret().Unwrap(wrapped)
		if err != nil || used != c.wrappedWith {
			t.Errorf("%s: opened with %q, error %v, want %q", c.name, used, err, c.wrappedWith)
		}
		if got := d.ClusterSecret().Current; c.given != "" && got != c.given {
			t.Errorf("%s: the secret is %q, want %q as it was given", c.name, got, c.given)
		}
	}
}
