package tolerance

import (
	"slices"
	"strings"
	"testing"
)

func TestOnFilesystems(t *testing.T) {
	copies := []byte{0, 1, 2, 3, 4}
	for filesystems, want := range map[string][]byte{
		"abcd":  {0, 1, 2, 3, 4},
		"aaaa":  {0, 1, 1, 1, 1},
		"abab":  {0, 1, 1, 2, 2},
		"abcb":  {0, 1, 1, 2, 3},
		"abbbc": {0, 1, 1, 1, 2},
	} {
		reported := []Replicas{{Disks: slices.Clone(copies)}}
		if got := OnFilesystems(reported, strings.Split(filesystems, ""))[0].Disks; !slices.Equal(got, want) {
			t.Errorf("mountpaths on %s: got %v, want %v", filesystems, got, want)
		}
		if !slices.Equal(reported[0].Disks, copies) {
			t.Errorf("mountpaths on %s: the target's own report was modified", filesystems)
		}
	}
}
