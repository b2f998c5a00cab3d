package control

import (
	"fmt"
	"testing"
)

func TestFewAndManyNamesAreFoundAlike(t *testing.T) {
	t.Parallel()
	names := []string{"alice", "al.", "lid"}
	for len(names) < 2*fewNames {
		contains := containsAny(names)
		for text, want := range map[string]bool{"": false, "alic": false, "key": false, "malice": true, "valid": true, "al.": true} {
			if got := contains(text); got != want {
				t.Errorf("%q among %d names: got %t, want %t", text, len(names), got, want)
			}
		}
		names = append(names, fmt.Sprint("key", len(names)))
	}
}
