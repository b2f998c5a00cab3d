package nodedir

import (
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/ais/ais/cmap/raftlog"
	"github.com/ais/ais/internal/disk"
	"github.com/ais/ais/internal/machine"
)

const firstSecret, secondSecret = "the first secret of the test", "the second secret of the test"

// startWithSecrets does what a start does with the secret.
func startWithSecrets(dir, secret, former string) (*Dir, error) {
	d := &Dir{FS: disk.OS(), Boot: &raftlog.Boot{}, Seal: &LogSeal{}, Config: Config{Machine: &machine.Machine{FS: disk.OS()}, Path: dir, Secret: secret, FormerSecret: former, Log: slog.New(slog.DiscardHandler)}}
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

func TestAStoredSecretStaysAndTheNextIsNotStored(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	mustSucceed(t, os.WriteFile(filepath.Join(dir, secretBase), []byte(firstSecret+"\n"), 0o600))
	d, err := startWithSecrets(dir, firstSecret, "")
	mustSucceed(t, err)
	if !d.CopiesSecret() {
		t.Error("the stored copy of the configured secret is not reported")
	}
	for _, ended := range []bool{false, true} {
		d, err := startWithSecrets(dir, secondSecret, "")
		mustSucceed(t, err)
		if got := d.ClusterSecret(); got.Current != secondSecret || got.Former[0] != firstSecret || d.CopiesSecret() {
			t.Errorf("got %q, a copy: %t", got, d.CopiesSecret())
		}
		if ended {
			mustSucceed(t, d.SecretChange()())
		}
		if _, err := startWithSecrets(dir, "", ""); err == nil {
			t.Errorf("ended: %t: the node starts with the outdated secret", ended)
		}
	}
	if files := namesAndContents(t, dir); strings.Contains(files, secondSecret) || !strings.Contains(files, firstSecret) {
		t.Errorf("the directory holds:\n%s", files)
	}

	mustSucceed(t, os.WriteFile(filepath.Join(dir, secretBase), []byte(secondSecret+"\n"), 0o600))
	if _, err := startWithSecrets(dir, "", ""); err != nil {
		t.Errorf("the operator has stored the new secret: %v", err)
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
