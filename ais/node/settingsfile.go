package node

import (
	"errors"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/pelletier/go-toml/v2"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/internal/textfile"
	"github.com/ais/ais/internal/userinput"
)

// readFile reads a TOML file into the texts of its settings. where returns the file, line and column of a key.
// Unknown keys are errors: a misspelled one would otherwise leave its default in effect.
func readFile(path string) (file map[string][]string, where func(key string) string, err error) {
	if path == "" {
		return nil, nil, nil
	}
	b, err := textfile.Read(path)
	if err != nil {
		return nil, nil, ais.Errorf(ais.Invalid, "configuration file: %w", err)
	}
	var keys map[string]any
	if err := toml.Unmarshal(b, &keys); err != nil {
		return nil, nil, syntaxError(path, b, err)
	}
	where = func(key string) string {
		definition := regexp.MustCompile(`(?m)^[ \t\[]*(["']?` + regexp.QuoteMeta(key) + `)["']?[ \t]*[=.\]]`)
		if at := definition.FindSubmatchIndex(b); at != nil {
			return "configuration file " + path + ": " + userinput.Position(b, at[2])
		}
		return "configuration file " + path
	}
	file = make(map[string][]string, len(keys))
	known := Settings()
	for _, key := range slices.Sorted(maps.Keys(keys)) {
		i := slices.IndexFunc(known, func(s Setting) bool { return s.Name == key })
		if i < 0 {
			return nil, nil, ais.Errorf(ais.Invalid, "%s: unknown key %q%s", where(key), key, suggestKey(key, keys[key], known))
		}
		if file[key], err = texts(keys[key], &known[i]); err != nil {
			return nil, nil, ais.Errorf(ais.Invalid, "%s: %s: %w", where(key), key, err)
		}
	}
	return file, where, nil
}

func syntaxError(path string, text []byte, err error) error {
	cause := strings.TrimPrefix(err.Error(), "toml: ")
	e, ok := errors.AsType[*toml.DecodeError](err)
	if !ok {
		return ais.Errorf(ais.Invalid, "configuration file %s: %s", path, cause)
	}
	line, column := e.Position()
	if lines := strings.Split(string(text), "\n"); line >= 1 && line <= len(lines) {
		source := lines[line-1]
		if r, _ := utf8.DecodeRuneInString(source[min(max(column-1, 0), len(source)):]); r >= utf8.RuneSelf && r != utf8.RuneError {
			cause = fmt.Sprintf("unexpected character %#U: use plain spaces and straight quotes", r)
		} else if !strings.ContainsAny(source, `"'`) {
			cause += `; write each setting as key = "value"`
		}
	}
	return ais.Errorf(ais.Invalid, "configuration file %s: line %d, column %d: %s", path, line, column, cause)
}

// suggestKey ends the message about an unknown key with the next step.
func suggestKey(key string, value any, known []Setting) string {
	if slices.ContainsFunc(control.Settings(), func(s control.Setting) bool { return strings.HasPrefix(string(s.Name)+".", key+".") }) {
		return ": cluster configuration is set with 'ais config cluster', not in this file"
	}
	if _, table := value.(map[string]any); table {
		return ": the file has no sections; put all keys at the top level"
	}
	names := make([]string, len(known))
	for i := range known {
		names[i] = known[i].Name
	}
	return userinput.Suggest(key, names, "'ais node --help' lists the keys")
}
