package apply

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"reflect"
	"slices"
	"strconv"
	"strings"

	"go.yaml.in/yaml/v4"

	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/internal/policy"
	"github.com/ais/ais/internal/userinput"
)

// parser returns a value in the spelling that the cluster reports.
type parser func(f *File, n *yaml.Node) (any, error)

// lineError is an error in a line below the key of its field.
type lineError struct {
	line int
	error
}

func (e *lineError) Unwrap() error { return e.error }

// doubtError comes with a value that an earlier release may have stored. It counts only if the value has to be written.
type doubtError struct{ error }

// scalar makes a parser of single values. It takes the text as written, so 007 and no are not YAML's 7 and false.
func scalar[T any](parse func(string) (T, error)) parser {
	return func(_ *File, n *yaml.Node) (any, error) {
		if n.Kind != yaml.ScalarNode {
			return nil, errors.New("want a single value")
		}
		return parse(strings.TrimSpace(n.Value))
	}
}

func verbatim(text string) (string, error) { return text, nil }

// size is a number of bytes that prints with a unit.
type size int64

// MarshalYAML implements yaml.Marshaler.
func (s size) MarshalYAML() (any, error) {
	if s == 0 {
		return "none", nil
	}
	return control.FormatSize(int64(s)), nil
}

func limit[T ~int64](parse func(string) (int64, error)) parser {
	return scalar(func(text string) (T, error) {
		if userinput.Off(text) {
			return 0, nil
		}
		n, err := parse(text)
		if err == nil && n < 0 {
			err = errors.New("want a positive limit, or none")
		}
		return T(n), err
	})
}

func quotaFields() []field {
	return []field{
		{name: "quota_bytes", parse: limit[size](userinput.Size), zero: size(0), prune: true},
		{name: "quota_objects", parse: limit[int64](userinput.Int), zero: int64(0), prune: true},
	}
}

// parseNames reads a list of names, or a single one.
func parseNames(_ *File, n *yaml.Node) (any, error) {
	items := n.Content
	if n.Kind != yaml.SequenceNode {
		items = []*yaml.Node{n}
	}
	var names []string
	for _, item := range items {
		if item = resolve(item); item.Kind != yaml.ScalarNode || isNull(item) {
			return nil, &lineError{item.Line, errors.New("want a list of names")}
		}
		names = append(names, item.Value)
	}
	return nameSet(names), nil
}

func nameSet(names []string) []string {
	return append([]string{}, slices.Compact(slices.Sorted(slices.Values(names)))...)
}

// parseText reads a text that is given in place, or by a reference to a file or a variable.
func parseText(f *File, n *yaml.Node) (string, error) {
	s, err := f.readSecret(n)
	if err == nil && s.missing != "" {
		err = errors.New("only a secret can be optional")
	}
	return s.value, err
}

// parsePolicy reads a policy as YAML, as JSON text, or from a file. check gets the JSON, and may be nil.
func parsePolicy(check func(document []byte) (*policy.Policy, error)) parser {
	return func(f *File, n *yaml.Node) (any, error) {
		var document []byte
		if n.Kind == yaml.ScalarNode || isReference(n) {
			text, err := parseText(f, n)
			if err != nil {
				return nil, err
			}
			document = []byte(text)
			if err := userinput.CheckJSON(document); err != nil {
				return nil, err
			}
		} else {
			document = toJSON(plain(n))
		}
		document = policy.NormalizeDates(document)
		value, err := fromJSON(document)
		if err == nil && check != nil {
			err = checkPolicy(check(document))
		}
		return value, err
	}
}

func checkPolicy(p *policy.Policy, err error) error {
	if hint := policy.Hint(err); hint != "" {
		return fmt.Errorf("%w (%s)", err, hint)
	} else if err != nil {
		return err
	}
	if err := cmp.Or(p.Check(), p.CheckDenials()); err != nil {
		return doubtError{err}
	}
	return nil
}

// orNone lets the word none remove a setting.
func orNone(parse parser) parser {
	return func(f *File, n *yaml.Node) (any, error) {
		if n.Kind == yaml.ScalarNode && userinput.Off(n.Value) || n.Kind != yaml.ScalarNode && len(n.Content) == 0 {
			return nil, nil
		}
		return parse(f, n)
	}
}

// plain converts YAML to what JSON can hold. A date, such as the Version of a policy, stays text.
func plain(n *yaml.Node) any {
	switch n = resolve(n); {
	case n.Kind == yaml.MappingNode:
		m := map[string]any{}
		for _, e := range entries(n) {
			m[e.key] = plain(e.value)
		}
		return m
	case n.Kind == yaml.SequenceNode:
		list := []any{}
		for _, item := range n.Content {
			list = append(list, plain(item))
		}
		return list
	case isNull(n):
		return nil
	case n.Tag == "!!bool":
		return strings.EqualFold(n.Value, "true")
	case (n.Tag == "!!int" || n.Tag == "!!float") && json.Valid([]byte(n.Value)):
		return number(n.Value)
	}
	return n.Value
}

// number keeps the digits of a number in a policy.
type number string

// MarshalJSON implements json.Marshaler.
func (n number) MarshalJSON() ([]byte, error) { return []byte(n), nil }

// MarshalYAML implements yaml.Marshaler.
func (n number) MarshalYAML() (any, error) {
	return &yaml.Node{Kind: yaml.ScalarNode, Value: string(n)}, nil
}

func toJSON(value any) json.RawMessage {
	var text bytes.Buffer
	e := json.NewEncoder(&text)
	e.SetEscapeHTML(false)
	if err := e.Encode(value); err != nil {
		panic(fmt.Sprintf("manifest: encode %T: %v", value, err))
	}
	return bytes.TrimSpace(text.Bytes())
}

func fromJSON(text []byte) (value any, err error) {
	d := json.NewDecoder(bytes.NewReader(text))
	d.UseNumber()
	err = d.Decode(&value)
	return keepDigits(value), err
}

func keepDigits(value any) any {
	switch v := value.(type) {
	case json.Number:
		return number(v)
	case map[string]any:
		for key := range v {
			v[key] = keepDigits(v[key])
		}
	case []any:
		for i := range v {
			v[i] = keepDigits(v[i])
		}
	}
	return value
}

// decode fills a structure by its yaml tags. Unlike Node.Decode it refuses unknown keys, and its errors name no Go types.
func decode(n *yaml.Node, v reflect.Value) (err error) {
	n = resolve(n)
	wrong := func(want string) error { return &lineError{n.Line, errors.New("want " + want)} }
	switch kind := v.Kind(); {
	case kind == reflect.Pointer:
		v.Set(reflect.New(v.Type().Elem()))
		return decode(n, v.Elem())
	case kind == reflect.Slice && n.Kind != yaml.SequenceNode:
		v.Set(reflect.MakeSlice(v.Type(), 1, 1))
		return decode(n, v.Index(0))
	case kind == reflect.Slice:
		v.Set(reflect.MakeSlice(v.Type(), len(n.Content), len(n.Content)))
		for i := 0; i < len(n.Content) && err == nil; i++ {
			err = decode(n.Content[i], v.Index(i))
		}
		return err
	case (kind == reflect.Struct || kind == reflect.Map) && n.Kind != yaml.MappingNode:
		return wrong("keys with values")
	case kind == reflect.Struct || kind == reflect.Map:
		return decodeKeys(n, v)
	case n.Kind != yaml.ScalarNode || isNull(n):
		return wrong("a single value")
	case kind == reflect.Bool:
		on, err := userinput.Bool(n.Value)
		if v.SetBool(on); err != nil {
			return &lineError{n.Line, err}
		}
	case v.CanInt():
		i, err := strconv.ParseInt(n.Value, 10, v.Type().Bits())
		if v.SetInt(i); err != nil {
			return wrong("a whole number, not " + strconv.Quote(n.Value))
		}
	default:
		v.SetString(n.Value)
	}
	return nil
}

func decodeKeys(n *yaml.Node, v reflect.Value) error {
	if v.Kind() == reflect.Map {
		v.Set(reflect.MakeMap(v.Type()))
		for _, e := range entries(n) {
			item := reflect.New(v.Type().Elem()).Elem()
			if err := decode(e.value, item); err != nil {
				return err
			}
			v.SetMapIndex(reflect.ValueOf(e.key), item)
		}
		return nil
	}
	var known []string
	index := map[string][]int{}
	for _, f := range reflect.VisibleFields(v.Type()) {
		if name, _, _ := strings.Cut(f.Tag.Get("yaml"), ","); name != "" && name != "-" {
			known, index[name] = append(known, name), f.Index
		}
	}
	for _, e := range entries(n) {
		if index[e.key] == nil {
			return &lineError{e.line, errors.New(unknownKey(e.key, known))}
		}
		if err := decode(e.value, v.FieldByIndex(index[e.key])); err != nil {
			return err
		}
	}
	return nil
}

// structured makes the parser of a type with yaml tags.
func structured[T any]() parser {
	return func(_ *File, n *yaml.Node) (any, error) {
		var value T
		err := decode(n, reflect.ValueOf(&value).Elem())
		return value, err
	}
}
