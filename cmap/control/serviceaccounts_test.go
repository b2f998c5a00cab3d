package control

import (
	"testing"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap/feature"
)

func TestFieldsForMinIOAdminWaitForTheirLevel(t *testing.T) {
	named := Key{Account: ServiceAccount{Name: "backup"}}
	for _, c := range []Command{KeyPut{Key: named}, KeySwap{New: []Key{named}}, GroupPut{Group{Disabled: true}}, PolicyPut{PolicyDocument{Source: "{}"}}} {
		before := CheckLevel(&View{level: feature.MinIOAdmin - 1}, c)
		after := CheckLevel(&View{level: feature.MinIOAdmin}, c)
		if !ais.IsKind(before, ais.Precondition) || after != nil {
			t.Errorf("%+v: got %v and then %v, want a refusal until the upgrade is finalized", c, before, after)
		}
	}
}
