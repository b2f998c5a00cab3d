package statecopy

import (
	"bytes"
	"crypto/rand"
	"encoding/json"
	"strings"
	"sync"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/cmap/keyring"
	"github.com/ais/ais/cmap/raftlog"
	"github.com/ais/ais/internal/seal"
)

const copyPurpose = "control state copy"

// sealedSection is the content of raftlog.Snapshot.Sealed, as JSON.
type sealedSection struct {
	Key      []byte `json:"key"`      // wrapped with the cluster secret
	Commands []byte `json:"commands"` // sealed with Key: the commands of control.View.SplitSecrets, one per line
}

// copyEncoder encodes each state once for all mountpaths.
type copyEncoder struct {
	secret   string
	snapshot func(*control.View) (raftlog.Snapshot, error)

	mu      sync.Mutex // guards what follows
	key     *seal.Key  // generated once, because wrapping it is slow
	wrapped []byte
	index   ais.ControlIndex // of file
	file    []byte
}

// encode returns the file for a state at least as new as view. The caller must not change it.
func (e *copyEncoder) encode(view *control.View) ([]byte, error) {
	e.mu.Lock()
	defer e.mu.Unlock()
	if e.file != nil && e.index >= view.Index() {
		return e.file, nil
	}
	e.index, e.file = view.Index(), nil
	public, secrets := view.SplitSecrets()
	s, err := e.snapshot(public)
	if err != nil {
		return nil, err
	}
	if s.Sealed, err = e.seal(secrets); err != nil {
		return nil, err
	}
	e.file, err = raftlog.EncodeFile(s)
	return e.file, err
}

func (e *copyEncoder) seal(secrets []control.Command) (_ []byte, err error) {
	if e.wrapped == nil {
		if e.key, err = seal.Generate(rand.Reader); err != nil {
			return nil, err
		}
		if e.wrapped, err = e.key.Wrap(rand.Reader, strings.TrimSpace(e.secret)); err != nil {
			return nil, err
		}
	}
	lines := make([][]byte, len(secrets))
	for i, c := range secrets {
		if lines[i], err = control.Encode(c); err != nil {
			return nil, err
		}
	}
	sealed, err := e.key.Seal(rand.Reader, copyPurpose, bytes.Join(lines, []byte("\n")))
	if err != nil {
		return nil, err
	}
	return json.Marshal(sealedSection{Key: e.wrapped, Commands: sealed})
}

// Unseal returns the encoded commands in a sealed section.
func Unseal(secret keyring.Secret, b []byte) ([][]byte, error) {
	var section sealedSection
	if err := json.Unmarshal(b, &section); err != nil {
		return nil, ais.Errorf(ais.Corrupt, "sealed section: %w", err)
	}
	key, _, err := secret.Unwrap(section.Key)
	if err != nil {
		return nil, err
	}
	lines, err := key.Open(copyPurpose, section.Commands)
	if err != nil {
		return nil, err
	}
	return bytes.Split(lines, []byte("\n")), nil
}
