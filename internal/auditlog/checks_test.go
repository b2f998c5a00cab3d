package auditlog

import (
	"fmt"
	"reflect"
	"testing"
)

func TestManyAllowedKeysDoNotHideARefusal(t *testing.T) {
	const count = 10000
	var r Record
	for i := range count {
		r.AddCheck(Decision{Action: "s3:GetObject", Allowed: true}, fmt.Sprintf("%0100d", i))
	}
	for range 2 {
		r.AddCheck(Decision{Action: "s3:GetObject"}, "secret")
	}
	if len(r.Checks) != 2 || len(r.Checks[0].Keys)+r.OmittedChecks != count || len(r.Checks[1].Keys) != 1 {
		t.Fatalf("got %d checks and %d omitted ones", len(r.Checks), r.OmittedChecks)
	}
	var whole, cut Record
	whole.Merge(r.Report(DetailBytesMax))
	if !reflect.DeepEqual(whole, r) {
		t.Error("the merged report differs from the record")
	}
	cut.Merge(r.Report(1000))
	if cut.OmittedChecks != count+1 {
		t.Errorf("a short report omits %d checks, want %d", cut.OmittedChecks, count+1)
	}
}
