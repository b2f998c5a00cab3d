package nodedir

import (
	"crypto/rand"
	"encoding/hex"
	"errors"
	"io/fs"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap/keyring"
)

const (
	secretBase       = "secret"        // the cluster secret as it was given, and a newline
	formerSecretBase = "secret.before" // the secrets that it replaced, one per line, the newest last
)

// OpenSecret takes the cluster secret from the configuration, else from the node's directory. The first node of a
// cluster generates one. A configured secret is stored only in place of one that the directory holds already.
// With the secret known, it completes a restore from a sealed copy.
func (d *Dir) OpenSecret() error {
	if err := d.restoreFromSpares(); err != nil {
		return err
	}
	stored, err := d.readSecretFile(secretBase)
	if damaged(err) && strings.TrimSpace(d.Secret) == "" {
		return ais.Errorf(ais.Corrupt, "%w; set AIS_CLUSTER_SECRET or AIS_CLUSTER_SECRET_FILE, or replace the file with DIR/%s of another node", err, secretBase)
	}
	wasStored := stored != "" || damaged(err)
	if err := d.setAsideIfDamaged(secretBase, err); err != nil {
		return err
	}
	secret, generated := d.Secret, false
	if strings.TrimSpace(secret) == "" {
		secret = strings.TrimSpace(stored)
	}
	if secret == "" {
		// The only node of a bootstrap list generates the secret, as a node without a list does.
		if d.Joining() && (len(d.Bootstrap) != 1 || d.Record.Cluster != 0) {
			return ais.Errorf(ais.Invalid, "the cluster secret is needed to form or join a cluster: set AIS_CLUSTER_SECRET or AIS_CLUSTER_SECRET_FILE "+
				"to the same value on all nodes, or copy DIR/%s of the node that has generated it to %s",
				secretBase, filepath.Join(d.Path, secretBase))
		}
		var random [16]byte
		_, _ = rand.Read(random[:]) // never fails
		secret, generated = hex.EncodeToString(random[:]), true
	}
	d.storesSecret = wasStored || generated
	if d.storesSecret && secret != stored && secret != strings.TrimSpace(stored) {
		if err := d.keepFormer(stored); err != nil {
			return err
		}
		if err := d.writeSecretFile(secretBase, secret); err != nil {
			return err
		}
	}
	if err := d.keepSpares(); err != nil {
		return err
	}
	d.secret = secret
	return d.restoreSecrets(generated)
}

// CopiesSecret reports whether the directory holds a secret that the configuration supplies too.
func (d *Dir) CopiesSecret() bool { return d.storesSecret && strings.TrimSpace(d.Secret) != "" }

// ClusterSecret returns the secret with those that it has replaced.
func (d *Dir) ClusterSecret() keyring.Secret {
	return keyring.Secret{Current: d.secret, Former: d.formerSecrets()}
}

// readSecretFile returns a file without its last newline, or "" if it does not exist.
func (d *Dir) readSecretFile(base string) (string, error) {
	b, err := d.Machine.FS.ReadFile(filepath.Join(d.Path, base))
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return "", ais.Errorf(ais.Unavailable, "read the cluster secret: %w", err)
	}
	return strings.TrimSuffix(string(b), "\n"), nil
}

func (d *Dir) writeSecretFile(base, text string) error {
	if err := d.Machine.FS.WriteFileSync(filepath.Join(d.Path, base), []byte(text+"\n")); err != nil {
		return ais.Errorf(ais.Unavailable, "store the cluster secret: %w", err)
	}
	return nil
}

// keepFormer records a secret that is about to be replaced. One that contains a newline is quoted.
func (d *Dir) keepFormer(secret string) error {
	if secret == "" {
		return nil
	}
	before, err := d.readSecretFile(formerSecretBase)
	if err := d.setAsideIfDamaged(formerSecretBase, err); err != nil {
		return err
	}
	if strings.Contains(secret, "\n") {
		secret = strconv.Quote(secret)
	}
	return d.writeSecretFile(formerSecretBase, strings.TrimPrefix(before+"\n"+secret, "\n"))
}

// formerSecrets returns the configured former secret and every one that the node has stored, as it was spelled, the newest
// first. An unreadable file is skipped: a key that needs it then fails to open, which is reported.
func (d *Dir) formerSecrets() []string {
	stored, _ := d.readSecretFile(secretBase)
	before, _ := d.readSecretFile(formerSecretBase)
	all := []string{d.FormerSecret, stored}
	for _, line := range slices.Backward(strings.Split(before, "\n")) {
		if unquoted, err := strconv.Unquote(line); err == nil {
			all = append(all, unquoted)
		}
		all = append(all, line)
	}
	return slices.DeleteFunc(all, func(s string) bool { return s == "" })
}
