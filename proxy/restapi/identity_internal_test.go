package restapi

import (
	"reflect"
	"testing"

	api "github.com/ais/ais/api/client"
	"github.com/ais/ais/cmap/control"
)

func TestProviderSettingsHaveOneJSONForm(t *testing.T) {
	tags := func(of reflect.Type) (all []reflect.StructTag) {
		for field := range of.Fields() {
			all = append(all, field.Tag)
		}
		return all
	}
	for wire, stored := range map[reflect.Type]reflect.Type{
		reflect.TypeFor[api.IdentitySettings](): reflect.TypeFor[control.ProviderSettings](),
		reflect.TypeFor[api.IdentityRule]():     reflect.TypeFor[control.ProviderRule](),
	} {
		if !reflect.DeepEqual(tags(wire), tags(stored)) {
			t.Errorf("%v has %v, but %v has %v", wire, tags(wire), stored, tags(stored))
		}
	}
}
