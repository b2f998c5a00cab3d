package nodedir

import (
	"bytes"
	"crypto/pbkdf2"
	"crypto/rand"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"hash/crc32"
	"io/fs"
	"path/filepath"
	"slices"
	"strings"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/seal/kdf"
)

// A configured secret must not lie beside the data that it protects, so the node keeps only its fingerprint. That is enough to
// refuse a start with another secret, which could open no key.
//
// A change from A to B begins with a start that has B, and A as the former secret. The file then has both fingerprints, so
// the operator can go on or go back. When all nodes have one secret, and that opens every key, the other fingerprint goes.

const fingerprintBase = "secret.fingerprint"

// fingerprints is the content of the file.
type fingerprints struct {
	Salt []byte   `json:"salt"`
	Sums [][]byte `json:"sums"` // PBKDF2 with SHA-256, of each secret with which the node may start
	// Check is the CRC32C of Salt and Sums. Without it a flipped bit looks like another secret. Earlier releases wrote none.
	Check uint32 `json:"crc32c,omitempty"`

	current []byte // the sum of the configured secret
}

func (f *fingerprints) sum(secret string) ([]byte, error) {
	return pbkdf2.Key(sha256.New, strings.TrimSpace(secret), f.Salt, kdf.Rounds, sha256.Size)
}

func (f *fingerprints) checksum() uint32 {
	return crc32.Checksum(slices.Concat(f.Salt, slices.Concat(f.Sums...)), crc32.MakeTable(crc32.Castagnoli))
}

func (f *fingerprints) has(sum []byte) bool {
	return slices.ContainsFunc(f.Sums, func(known []byte) bool { return bytes.Equal(known, sum) })
}

// CheckSecret refuses a start without the secret whose fingerprint the directory has. It writes nothing.
func (d *Dir) CheckSecret() error {
	if stored, err := d.readSecretFile(secretBase); stored != "" || err != nil {
		return nil // OpenSecret deals with it
	}
	name := filepath.Join(d.Path, fingerprintBase)
	f, err := d.readFingerprints(name)
	switch {
	case errors.Is(err, fs.ErrNotExist):
		return nil
	case err != nil && !damaged(err):
		return ais.Errorf(ais.Unavailable, "read the fingerprint of the cluster secret: %w", err)
	case strings.TrimSpace(d.Secret) == "":
		return ais.Errorf(ais.Invalid, "this node does not store the cluster secret: set AIS_CLUSTER_SECRET or AIS_CLUSTER_SECRET_FILE as at its last start; "+
			"if the secret is lost, remove %s, and users' keys and encrypted objects are lost with it", name)
	case err != nil:
		d.Log.Error("the fingerprint of the cluster secret is damaged, so the configured secret is not checked", "err", err)
		return nil
	}
	if f.current, err = f.sum(d.Secret); err != nil {
		return err
	}
	d.fingerprints = f
	if f.has(f.current) {
		return nil
	}
	former, err := f.sum(d.FormerSecret)
	if err != nil || f.has(former) {
		return err
	}
	return ais.Errorf(ais.Denied, "the configured cluster secret differs from that of this node's last start: correct AIS_CLUSTER_SECRET, "+
		"or to change the secret, also set AIS_FORMER_CLUSTER_SECRET to the old one; if the old one was wrong, remove %s", name)
}

func (d *Dir) readFingerprints(name string) (f fingerprints, _ error) {
	text, err := d.Machine.FS.ReadFile(name)
	if err != nil {
		return f, err
	}
	if json.Unmarshal(text, &f) != nil || len(f.Salt) == 0 || len(f.Sums) == 0 || f.Check != 0 && f.Check != f.checksum() {
		return f, ais.Errorf(ais.Corrupt, "%s does not decode", name)
	}
	return f, nil
}

// RecordSecret stores the fingerprint of a configured secret. Call it once the node belongs to a cluster, so that a secret
// with which it could not join can simply be corrected.
func (d *Dir) RecordSecret() (err error) {
	if d.storesSecret { // the fingerprint would become outdated
		if err := d.Machine.FS.Remove(filepath.Join(d.Path, fingerprintBase)); !errors.Is(err, fs.ErrNotExist) {
			return err
		}
		return nil
	}
	f := &d.fingerprints
	if f.Salt == nil {
		f.Salt = []byte(rand.Text())
		if f.current, err = f.sum(d.secret); err != nil {
			return err
		}
	}
	switch {
	case !f.has(f.current):
		f.Sums = append(f.Sums, f.current)
	case f.Check != 0:
		return nil
	}
	return d.writeFingerprints(*f)
}

// SecretChange returns the function that ends a change of the secret, or nil if there is none. After it, the node starts only
// with its current secret. Any goroutine may call it.
func (d *Dir) SecretChange() func() error {
	f := d.fingerprints
	if len(f.Sums) < 2 {
		return nil
	}
	f.Sums = [][]byte{f.current}
	return func() error { return d.writeFingerprints(f) }
}

func (d *Dir) writeFingerprints(f fingerprints) error {
	f.Check = f.checksum()
	text, err := json.Marshal(f)
	if err == nil {
		err = d.FS.WriteFileSync(filepath.Join(d.Path, fingerprintBase), append(text, '\n'))
	}
	if err != nil {
		return ais.Errorf(ais.Unavailable, "store the fingerprint of the cluster secret: %w", err)
	}
	return nil
}
