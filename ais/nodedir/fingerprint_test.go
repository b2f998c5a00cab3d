package nodedir

import (
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/ais/ais/internal/disk"
	"github.com/ais/ais/internal/machine"
)

const firstSecret, secondSecret = "the first secret of the test", "the second secret of the test"

// startWithSecrets does what a start does with the secret.
func startWithSecrets(dir, secret, former string) (*Dir, error) {
	d := &Dir{FS: disk.OS(), Config: Config{Machine: &machine.Machine{FS: disk.OS()}, Path: dir, Secret: secret, FormerSecret: former, Log: slog.New(slog.DiscardHandler)}}
	for _, step := range []func() error{d.CheckSecret, d.OpenSecret, d.RecordSecret} {
		if err := step(); err != nil {
			return nil, err
		}
	}
	return d, nil
}

// namesAndContents returns all that a directory holds as one text.
func namesAndContents(t *testing.T, dir string) (all string) {
	entries, err := os.ReadDir(dir)
	mustSucceed(t, err)
	for _, e := range entries {
		content, err := os.ReadFile(filepath.Join(dir, e.Name()))
		mustSucceed(t, err)
		all += e.Name() + "\n" + string(content)
	}
	return all
}

func TestAConfiguredSecretIsCheckedButNotStored(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	accepted := func(secret, former string) *Dir {
		t.Helper()
		d, err := startWithSecrets(dir, secret, former)
		mustSucceed(t, err)
		if files := namesAndContents(t, dir); strings.Contains(files, "secret of the test") || d.CopiesSecret() {
			t.Fatalf("the directory holds a secret:\n%s", files)
		}
		return d
	}
	refused := func(secret, former, remedy string) {
		t.Helper()
		before := namesAndContents(t, dir)
		if _, err := startWithSecrets(dir, secret, former); err == nil || !strings.Contains(err.Error(), remedy) || namesAndContents(t, dir) != before {
			t.Fatalf("%q after %q: got %v, want no change, and an error with %s", secret, former, err, remedy)
		}
	}
	accepted(firstSecret, "")
	if accepted(firstSecret+"\n", "").SecretChange() != nil {
		t.Error("a line end counts as a change")
	}
	refused("", "", "AIS_CLUSTER_SECRET_FILE")
	refused(secondSecret, "", "AIS_FORMER_CLUSTER_SECRET")
	refused(secondSecret, "not the first", "AIS_FORMER_CLUSTER_SECRET")

	changing := accepted(secondSecret, firstSecret)
	if former := changing.ClusterSecret().Former; len(former) != 1 || former[0] != firstSecret {
		t.Errorf("got the former secrets %q", former)
	}
	accepted(firstSecret, "") // the way back
	mustSucceed(t, accepted(secondSecret, "").SecretChange()())
	refused(firstSecret, "", "AIS_FORMER_CLUSTER_SECRET")
	accepted(secondSecret, "")
}

func TestAStoredSecretStaysUntilItIsRemoved(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	_, err := startWithSecrets(dir, firstSecret, "")
	mustSucceed(t, err)
	mustSucceed(t, os.WriteFile(filepath.Join(dir, secretBase), []byte(firstSecret+"\n"), 0o600)) // as release 0.6.0 does
	for _, given := range []string{secondSecret, ""} {
		d, err := startWithSecrets(dir, given, "")
		mustSucceed(t, err)
		if got := d.ClusterSecret(); got.Current != secondSecret || d.CopiesSecret() != (given != "") {
			t.Errorf("with %q: got %q, a copy: %t", given, got, d.CopiesSecret())
		}
	}
	mustSucceed(t, os.Remove(filepath.Join(dir, secretBase)))
	mustSucceed(t, os.Remove(filepath.Join(dir, formerSecretBase)))
	_, err = startWithSecrets(dir, secondSecret, "")
	mustSucceed(t, err)
	if files := namesAndContents(t, dir); strings.Contains(files, "secret of the test") || !strings.Contains(files, fingerprintBase) {
		t.Errorf("after the removal the directory holds:\n%s", files)
	}
}

func TestNoFlippedBitInTheFingerprintStopsTheStart(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	_, err := startWithSecrets(dir, firstSecret, "")
	mustSucceed(t, err)
	name := filepath.Join(dir, fingerprintBase)
	for _, field := range []string{`"salt":"`, `"sums":["`} {
		text, err := os.ReadFile(name)
		mustSucceed(t, err)
		at := strings.Index(string(text), field) + len(field)
		text[at] = 'A' + (text[at]+1)%2 // another digit of base64
		mustSucceed(t, os.WriteFile(name, text, 0o600))
		_, err = startWithSecrets(dir, firstSecret, "")
		mustSucceed(t, err)
	}
}
