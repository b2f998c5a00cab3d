package job

import (
	"fmt"
	"strings"
	"testing"

	"github.com/ais/ais"
)

func TestKeyThatIsListedAgainKeepsItsOrder(t *testing.T) {
	// "a3" is version 3 of key a, written at time 3. "a-" is its null version, written at time 2.
	entries := func(text string) (page []ais.ListEntry) {
		for word := range strings.FieldsSeq(text) {
			e := ais.ListEntry{Name: word[:1], ModifiedUnix: 2}
			if word[1] != '-' {
				e.ModifiedUnix = int64(word[1] - '0')
				e.Version[15] = word[1]
			}
			page = append(page, e)
		}
		return page
	}
	for _, c := range []struct{ first, second, want string }{
		{"a4 a3 a-", "a1 b5 b-", "a1 b5 b-"},
		{"a4 a3 a-", "a5 a4 a3 a1 b5", "a1 b5"},
		{"a3 a-", "a- a3 a1", "a1"},
		{"a1 b-", "b5 b1 c-", "b5 b1 c-"}, // b5 may be from a clock that was ahead
		{"a4", "a3 a- a1", "a3 a- a1"},
	} {
		var order versionOrder
		order.withoutRepeats(entries(c.first))
		got := order.withoutRepeats(entries(c.second))
		if fmt.Sprint(got) != fmt.Sprint(entries(c.want)) {
			t.Errorf("%q after %q: got %v, want %q", c.second, c.first, got, c.want)
		}
	}
}
