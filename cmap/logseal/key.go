package logseal

import (
	"bytes"
	"crypto/rand"
	"encoding/base64"
	"encoding/json"
	"slices"
	"strings"
	"sync"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/seal"
)

const (
	tokenPrefix = `"AISSEALED001`
	purpose     = "control log"
)

// token stands for one secret.
type token struct {
	Keys  Wrappings `json:"keys"`
	Value []byte    `json:"value"`
}

func (t token) encode() ([]byte, error) {
	text, err := json.Marshal(t)
	return append(base64.StdEncoding.AppendEncode([]byte(tokenPrefix), text), '"'), err
}

// parseToken reports whether a JSON string is a token.
func parseToken(value []byte) (t token, ok bool) {
	encoded, ok := bytes.CutPrefix(value, []byte(tokenPrefix))
	if !ok {
		return t, false
	}
	text, err := base64.StdEncoding.AppendDecode(nil, bytes.TrimSuffix(encoded, []byte(`"`)))
	ok = err == nil && json.Unmarshal(text, &t) == nil && len(t.Keys) > 0
	return t, ok
}

// Wrappings is the key of a log, once for each cluster secret that opens it.
type Wrappings [][]byte

// Find returns the wrappings in a log entry or a snapshot, or nil if it has no token.
func Find(data []byte) (found Wrappings, _ error) {
	if !bytes.Contains(data, []byte(tokenPrefix)) {
		return nil, nil
	}
	_, err := replaceSecrets(data, func(_ string, value []byte) ([]byte, error) {
		if t, ok := parseToken(value); ok {
			found = t.Keys
		}
		return value, nil
	})
	return found, err
}

// Unwrap returns the key, or nil if the cluster secret does not open it. Each wrapping takes a tenth of a second.
func (w Wrappings) Unwrap(secret string) *Key {
	for _, wrapped := range slices.Backward(w) {
		if key, err := seal.Unwrap(wrapped, strings.TrimSpace(secret)); err == nil {
			return &Key{key: key, wrappings: w}
		}
	}
	return nil
}

// Key seals the secrets of one log. It is safe for concurrent use.
type Key struct {
	key       *seal.Key
	wrappings Wrappings

	// rootTokens has the token of each root key's secret. control.KeySwap compares keys, so a replay with tokens has the
	// same result only if equal secrets have equal tokens.
	rootTokens sync.Map
}

// Generate returns a new key that one cluster secret opens.
func Generate(secret string) (*Key, error) {
	key, err := seal.Generate(rand.Reader)
	if err != nil {
		return nil, err
	}
	return (&Key{key: key}).Share(secret)
}

// Share returns the same key for tokens that one more cluster secret opens.
func (k *Key) Share(secret string) (*Key, error) {
	wrapped, err := k.key.Wrap(rand.Reader, strings.TrimSpace(secret))
	if err != nil {
		return nil, err
	}
	return &Key{key: k.key, wrappings: append(slices.Clone(k.wrappings), wrapped)}, nil
}

// Shared reports whether more than one cluster secret opens the key.
func (k *Key) Shared() bool { return len(k.wrappings) > 1 }

// Seal returns a log entry or a snapshot with tokens in place of its secrets.
func (k *Key) Seal(data []byte) ([]byte, error) { return replaceSecrets(data, k.sealValue) }

func (k *Key) sealValue(name string, value []byte) ([]byte, error) {
	if !needsSealing(name, value) {
		return value, nil
	}
	sealed, err := k.key.Seal(rand.Reader, purpose, value)
	if err != nil {
		return nil, err
	}
	encoded, err := token{Keys: k.wrappings, Value: sealed}.encode()
	if err != nil || name != rootSecretName {
		return encoded, err
	}
	first, _ := k.rootTokens.LoadOrStore(string(value), encoded)
	return first.([]byte), nil
}

// needsSealing exempts empty values, and the errors of jobs that quote no URL and that Open cannot mistake for tokens.
func needsSealing(name string, value []byte) bool {
	if name == jobErrorName {
		return bytes.Contains(value, []byte("://")) || bytes.HasPrefix(value, []byte(tokenPrefix))
	}
	return string(value) != `""`
}

// Open returns the bytes that Seal was given.
func (k *Key) Open(data []byte) ([]byte, error) {
	if !bytes.Contains(data, []byte(tokenPrefix)) {
		return data, nil
	}
	return replaceSecrets(data, k.openValue)
}

func (k *Key) openValue(name string, value []byte) ([]byte, error) {
	t, ok := parseToken(value)
	if !ok {
		return value, nil
	}
	plain, err := k.key.Open(purpose, t.Value)
	if err != nil {
		return nil, ais.Errorf(ais.Corrupt, "the value of %s in the control log: %w", name, err)
	}
	if name == rootSecretName {
		k.rootTokens.LoadOrStore(string(plain), bytes.Clone(value))
	}
	return plain, nil
}
