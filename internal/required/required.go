package required

import (
	"reflect"
	"slices"
	"strings"

	"github.com/ais/ais"
)

// Check returns an error of kind Invalid that names each nil function, interface and pointer in the struct config.
// The fields named in optional may be nil.
func Check(config any, optional ...string) error {
	var missing []string
	for field, value := range reflect.ValueOf(config).Fields() {
		nilable := slices.Contains([]reflect.Kind{reflect.Func, reflect.Interface, reflect.Pointer}, value.Kind())
		if nilable && value.IsNil() && !slices.Contains(optional, field.Name) {
			missing = append(missing, field.Name)
		}
	}
	if len(missing) > 0 {
		return ais.Errorf(ais.Invalid, "%T lacks %s", config, strings.Join(missing, ", "))
	}
	return nil
}
