package logseal

import (
	"bytes"
	"encoding/json/jsontext"
	"errors"
	"io"
	"regexp"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap/control"
)

// secretPlace matches the JSON pointers of what control.View.SplitSecrets takes out of a state. Those that begin with
// /body are in commands, and the others in snapshots.
var secretPlace = regexp.MustCompile(`^/(` +
	`(keys/\d+|body/(key|old/\d+|new/\d+|command/body/key))/secret|` +
	`(secrets|body)/(ca|gossip|ticket)_key|` +
	`(config/[^/]*|body/values)/notify\.[^/]*|` +
	`(xactions/\d+|body)/error` +
	`)$`)

// The JSON names of a root key's secret and of a job's error.
const (
	rootSecretName = `"secret"`
	jobErrorName   = `"error"`
)

// mayNameSecret spares most strings of a large snapshot the comparison with secretPlace.
func mayNameSecret(name []byte) bool {
	return string(name) == rootSecretName || string(name) == jobErrorName ||
		bytes.HasSuffix(name, []byte(`_key"`)) || bytes.HasPrefix(name, []byte(`"notify.`))
}

// replaceSecrets returns a log entry or a snapshot in which each string at a secretPlace is replaced. The name and the
// values are JSON, with their quotes.
func replaceSecrets(data []byte, replace func(name string, value []byte) ([]byte, error)) ([]byte, error) {
	start := 0
	if id := control.EntryID(data); id != (control.ProposalID{}) {
		start = 1 + len(id)
	}
	if !bytes.HasPrefix(data[start:], []byte("{")) {
		return data, nil // the first entry of a term is empty
	}
	decoder := jsontext.NewDecoder(bytes.NewBuffer(data[start:]), jsontext.AllowDuplicateNames(true))
	var out []byte
	copied := 0
	for {
		name, value, err := nextSecret(decoder)
		if errors.Is(err, io.EOF) {
			return append(out, data[copied:]...), nil
		}
		if err != nil {
			return nil, ais.Errorf(ais.Corrupt, "find the secrets in the control log: %w", err)
		}
		replacement, err := replace(name, value)
		if err != nil {
			return nil, err
		}
		end := start + int(decoder.InputOffset())
		out = append(out, data[copied:end-len(value)]...)
		out = append(out, replacement...)
		copied = end
	}
}

// nextSecret reads up to the end of the next string at a secretPlace.
func nextSecret(d *jsontext.Decoder) (name string, value []byte, err error) {
	for {
		if d.PeekKind() != '"' {
			if _, err := d.ReadToken(); err != nil {
				return "", nil, err
			}
			continue
		}
		text, err := d.ReadValue()
		if err != nil {
			return "", nil, err
		}
		container, read := d.StackIndex(d.StackDepth())
		isName := container == '{' && read%2 == 1
		if !isName || !mayNameSecret(text) {
			continue
		}
		name = string(text) // the next read invalidates text
		if secretPlace.MatchString(string(d.StackPointer())) && d.PeekKind() == '"' {
			value, err = d.ReadValue()
			return name, value, err
		}
	}
}
