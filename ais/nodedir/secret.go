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
	"github.com/ais/ais/cmap/logseal"
)

const (
	secretBase       = "secret"        // the cluster secret as it was given, and a newline
	formerSecretBase = "secret.before" // those that an earlier release has replaced, one per line, the newest last
)

// openedSecret is what a start has found out about the cluster secret.
type openedSecret struct {
	secret          string
	storesSecret    bool         // the file secret holds it
	generatedSecret bool         // by this start
	fingerprints    fingerprints // of a secret that is not stored
	logKey          *logseal.Key // nil if the log has no sealed values
	logKeyIsCurrent bool         // secret opens it, and not only a former one
}

// OpenSecret takes the cluster secret from the configuration, else from the node's directory. The first node of a
// cluster generates one. It refuses a secret that does not open the control log.
//
// A configured secret is never written. A stored one stays when another is configured: it may be all that opens a backup.
func (d *Dir) OpenSecret() error {
	if err := d.restoreFromSpares(); err != nil {
		return err
	}
	stored, err := d.readSecretFile(secretBase)
	if damaged(err) && strings.TrimSpace(d.Secret) == "" {
		return ais.Errorf(ais.Corrupt, "%w; set AIS_CLUSTER_SECRET or AIS_CLUSTER_SECRET_FILE, or replace the file with DIR/%s of another node", err, secretBase)
	}
	if err := d.setAsideIfDamaged(secretBase, err); err != nil {
		return err
	}
	d.secret = d.Secret
	if strings.TrimSpace(d.secret) == "" {
		d.secret = strings.TrimSpace(stored)
	}
	if d.logKey, d.logKeyIsCurrent, err = d.unwrapLogKey(d.secret); err != nil {
		return err
	}
	if d.secret == "" {
		if err := d.generateSecret(); err != nil {
			return err
		}
	}
	d.storesSecret = d.generatedSecret || strings.TrimSpace(stored) == strings.TrimSpace(d.secret)
	return d.keepSpares()
}

func (d *Dir) generateSecret() error {
	name := filepath.Join(d.Path, secretBase)
	// The only node of a bootstrap list generates the secret, as a node without a list does.
	if d.Joining() && (len(d.Bootstrap) != 1 || d.Record.Cluster != 0) {
		return ais.Errorf(ais.Invalid, "the cluster secret is needed to form or join a cluster: set AIS_CLUSTER_SECRET or AIS_CLUSTER_SECRET_FILE "+
			"to the same value on all nodes, or copy DIR/%s of the node that has generated it to %s", secretBase, name)
	}
	var random [16]byte
	_, _ = rand.Read(random[:]) // never fails
	d.secret = hex.EncodeToString(random[:])
	d.generatedSecret = true
	if err := d.Machine.FS.WriteFileSync(name, []byte(d.secret+"\n")); err != nil {
		return ais.Errorf(ais.Unavailable, "store the cluster secret: %w", err)
	}
	return nil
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
