package thrash

import (
	"strings"
	"testing"
)

func TestReportEndsWithTheFirstViolation(t *testing.T) {
	r := Report{Violations: []Violation{{Kind: Resurrected, Message: "sector 7"}, {Kind: Lost, Message: "sector 8"}}}
	var out strings.Builder
	if err := r.Print(&out); err != nil {
		t.Fatal(err)
	}
	if want := "first violation: resurrected: sector 7\n"; !strings.HasSuffix(out.String(), want) {
		t.Errorf("got %q, want it to end with %q", out.String(), want)
	}
}
