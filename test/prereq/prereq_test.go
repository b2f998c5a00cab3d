package prereq

import (
	"fmt"
	"strings"
	"testing"
)

// recorder notes how a test would have ended.
type recorder struct {
	testing.TB
	outcome string
}

func (r *recorder) Fatalf(format string, args ...any) {
	r.outcome += fmt.Sprintf("fail: "+format, args...)
}
func (r *recorder) Skipf(format string, args ...any) {
	r.outcome += fmt.Sprintf("skip: "+format, args...)
}

func TestOnlyAnOrdinaryUserOutsideCISkips(t *testing.T) {
	for _, c := range []struct {
		uid      int
		ci, want string
	}{
		{1000, "", "skip: needs the program aws"},
		{1000, "true", "fail: needs the program aws"},
		{0, "", "fail: needs the program aws"},
	} {
		t.Setenv("CI", c.ci)
		r := &recorder{TB: t}
		missing(r, "the program aws", c.uid)
		if !strings.HasPrefix(r.outcome, c.want) {
			t.Errorf("uid %d, CI=%q: got %q, want %q", c.uid, c.ci, r.outcome, c.want)
		}
	}
}
