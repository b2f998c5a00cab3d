package apply

import (
	"encoding/json"
	"errors"
	"fmt"
	"path/filepath"
	"reflect"
	"slices"
	"strings"

	"go.yaml.in/yaml/v4"

	"github.com/ais/ais/internal/textfile"
)

// secret is a value that is never printed. The cluster does not return it, so one that was read there is empty.
type secret struct {
	value   string
	missing string // why an optional secret has no value
}

// MarshalJSON implements json.Marshaler, for requests.
func (s secret) MarshalJSON() ([]byte, error) { return json.Marshal(s.value) }

// reference says where a value is kept.
type reference struct {
	Env      string `yaml:"env,omitempty"`
	File     string `yaml:"file,omitempty"`
	Optional bool   `yaml:"optional,omitempty"`
}

func isReference(n *yaml.Node) bool {
	return slices.ContainsFunc(entries(n), func(e entry) bool { return e.key == "env" || e.key == "file" })
}

func parseSecret(f *File, n *yaml.Node) (any, error) { return f.readSecret(n) }

func (f *File) readSecret(n *yaml.Node) (secret, error) {
	if n.Kind == yaml.ScalarNode {
		if name, ok := strings.CutPrefix(n.Value, "${"); ok && strings.HasSuffix(name, "}") {
			return secret{}, fmt.Errorf("variables are not expanded: write {env: %s", name)
		}
		return secret{value: strings.TrimSpace(n.Value)}, nil
	}
	var ref reference
	if err := decode(n, reflect.ValueOf(&ref).Elem()); err != nil {
		return secret{}, err
	}
	value, err := "", error(nil)
	switch {
	case (ref.Env == "") == (ref.File == ""):
		return secret{}, errors.New("want {env: VARIABLE} or {file: PATH}")
	case ref.Env != "":
		if value = strings.TrimSpace(f.Getenv(ref.Env)); value == "" {
			err = fmt.Errorf("the variable %s is not set", ref.Env)
		}
	case filepath.IsAbs(ref.File):
		value, err = textfile.ReadSecret(ref.File)
	default:
		value, err = textfile.ReadSecret(filepath.Join(f.Dir, ref.File))
	}
	if err != nil && ref.Optional {
		return secret{missing: err.Error()}, nil
	}
	return secret{value: value}, err
}

func (r *resource) secret(field string) secret {
	s, _ := r.values[field].(secret)
	return s
}
