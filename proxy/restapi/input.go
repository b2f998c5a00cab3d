package restapi

import (
	"encoding/json"
	"errors"
	"fmt"
	"reflect"
	"regexp"
	"strconv"
	"strings"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/userinput"
)

// explainJSON rewrites the error from decoding body into v without Go's type names, and with a position or a suggestion.
func explainJSON(body []byte, v any, err error) error {
	if syntax := userinput.CheckJSON(body); syntax != nil {
		return syntax
	}
	if e, ok := errors.AsType[*json.UnmarshalTypeError](err); ok {
		subject := "the value"
		if e.Field != "" {
			subject = fmt.Sprintf("field %q", e.Field)
		}
		return fmt.Errorf("%s: %s must be %s, not %.100s", userinput.Position(body, int(e.Offset)-1), subject, jsonType(e.Type), e.Value)
	}
	if quoted, ok := strings.CutPrefix(err.Error(), "json: unknown field "); ok {
		name, _ := strconv.Unquote(quoted)
		known := fieldNames(reflect.TypeOf(v).Elem())
		if len(known) == 0 {
			return fmt.Errorf("unknown field %.100q: this route takes none", name)
		}
		return fmt.Errorf("unknown field %.100q%s", name, userinput.Suggest(name, known, "use one of "+strings.Join(known, ", ")))
	}
	return err
}

func jsonType(t reflect.Type) string {
	switch t.Kind() {
	case reflect.String:
		return "a string"
	case reflect.Bool:
		return "true or false"
	case reflect.Slice:
		return "an array"
	case reflect.Map, reflect.Struct:
		return "an object"
	}
	return "a whole number"
}

func fieldNames(t reflect.Type) (names []string) {
	if t.Kind() != reflect.Struct {
		return nil
	}
	for _, f := range reflect.VisibleFields(t) {
		if name, _, _ := strings.Cut(f.Tag.Get("json"), ","); name != "" && name != "-" {
			names = append(names, name)
		}
	}
	return names
}

// settingText returns a configuration value, given as a JSON string, number or boolean, as text.
func settingText(name string, value json.RawMessage) (text string, err error) {
	switch value[0] {
	case '"':
		err = json.Unmarshal(value, &text)
		return text, err
	case '{', '[':
		return "", ais.NounErrorf(ais.Invalid, ais.NounConfig,
			`%.100q: the value must be a string, a number or a boolean, under the full key, as in {"rebalance.enabled": true}`, name)
	}
	return string(value), nil
}

// versioningName converts Enabled, on, true and the like to one of versioningNames.
func versioningName(text string) string {
	switch on, err := userinput.Bool(text); {
	case err != nil:
		return strings.ToLower(strings.TrimSpace(text))
	case on:
		return versioningNames[ais.VersioningEnabled]
	}
	return versioningNames[ais.VersioningOff]
}

// retentionPeriod matches a default retention. Its years are calendar years, so it is not a userinput.Duration.
var retentionPeriod = regexp.MustCompile(`^(\w+)\s+(\d+)\s*(d|days?|y|years?)$`)

// readObjectLock is ais.ParseObjectLock that also takes True, "GOVERNANCE 30d" and "compliance 1 year".
func readObjectLock(text string) (ais.ObjectLock, error) {
	text = strings.ToLower(strings.TrimSpace(text))
	if on, _ := userinput.Bool(text); on {
		text = "enabled"
	} else if m := retentionPeriod.FindStringSubmatch(text); m != nil {
		text = m[1] + " " + m[2] + map[byte]string{'d': " days", 'y': " years"}[m[3][0]]
	}
	return ais.ParseObjectLock(text)
}
