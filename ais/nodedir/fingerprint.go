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
// A secret in the directory counts as the former one. It stays after the change, and the fingerprint shows that it is outdated.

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

// knows reports whether the node may start with a secret.
func (f *fingerprints) knows(secret string) bool {
	if strings.TrimSpace(secret) == "" {
		return false
	}
	sum, err := f.sum(secret)
	return err == nil && f.has(sum)
}

// isNewest reports whether no change to another secret has begun since this one was recorded.
func (f *fingerprints) isNewest(secret string) bool {
	newest := fingerprints{Salt: f.Salt, Sums: f.Sums[len(f.Sums)-1:]}
	return newest.knows(secret)
}

// CheckSecret refuses a start without the secret whose fingerprint the directory has. It writes nothing.
func (d *Dir) CheckSecret() error {
	name := filepath.Join(d.Path, fingerprintBase)
	f, err := d.readFingerprints(name)
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	stored, _ := d.readSecretFile(secretBase) // OpenSecret deals with damage
	configured := strings.TrimSpace(d.Secret) != ""
	switch {
	case err != nil && !damaged(err):
		return ais.Errorf(ais.Unavailable, "read the fingerprint of the cluster secret: %w", err)
	case !configured && err == nil && f.isNewest(stored):
		return nil
	case !configured:
		return ais.Errorf(ais.Invalid, "this node does not store its current cluster secret: "+
			"set AIS_CLUSTER_SECRET or AIS_CLUSTER_SECRET_FILE as at its last start; %s", lostSecretRemedy)
	case err != nil:
		d.Log.Error("the fingerprint of the cluster secret is damaged, so the configured secret is not checked", "err", err)
		return nil
	}
	if f.current, err = f.sum(d.Secret); err != nil {
		return err
	}
	d.fingerprints = f
	if f.has(f.current) || f.knows(d.FormerSecret) || f.knows(stored) {
		return nil
	}
	return ais.Errorf(ais.Denied, "the configured cluster secret differs from that of this node's last start: correct AIS_CLUSTER_SECRET, "+
		"or to change the secret, also set AIS_FORMER_CLUSTER_SECRET to the old one; %s", lostSecretRemedy)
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
		d.fingerprints = fingerprints{}
		if err := d.Machine.FS.Remove(filepath.Join(d.Path, fingerprintBase)); !errors.Is(err, fs.ErrNotExist) {
			return err
		}
		return nil
	}
	f := &d.fingerprints
	if f.Salt == nil {
		if *f, err = d.firstFingerprints(); err != nil {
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

// firstFingerprints has only the sum of the stored secret, if the configured one replaces one.
func (d *Dir) firstFingerprints() (f fingerprints, err error) {
	f.Salt = []byte(rand.Text())
	if f.current, err = f.sum(d.secret); err != nil {
		return f, err
	}
	stored, err := d.readSecretFile(secretBase)
	if err != nil || stored == "" {
		return f, err
	}
	former, err := f.sum(stored)
	f.Sums = [][]byte{former}
	return f, err
}

// SecretChange returns the function that ends a change of the secret, or nil if there is none. After it, the node starts only
// with its current secret. Any goroutine may call it.
func (d *Dir) SecretChange() func() error {
	f := d.fingerprints
	if len(f.Sums) < 2 && !d.Seal.changing() {
		return nil
	}
	return func() error {
		if err := d.Seal.endChange(); err != nil || len(f.Sums) < 2 {
			return err
		}
		return d.writeFingerprints(fingerprints{Salt: f.Salt, Sums: [][]byte{f.current}})
	}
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
