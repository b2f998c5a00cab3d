package integration

import (
	"fmt"
	"path/filepath"
	"strings"
	"testing"
)

func TestApplicationsWorkInsideAPrefix(t *testing.T) {
	t.Parallel()
	n := startNode(t)
	addConfinedUser(t, n)
	c := newRaw(n)
	c.makeBucket(t, "shared")
	dir := t.TempDir()
	for i, size := range []int{1, 1000, 12 << 20} {
		writeFile(t, filepath.Join(dir, fmt.Sprint(i)), strings.NewReader(strings.Repeat("x", size)))
	}
	for _, app := range applications("shared/team/work") {
		t.Run(app.name, func(t *testing.T) {
			requireProgram(t, app.program)
			back := t.TempDir()
			importOK(t, app.run(t, n.url(), confinedKey, confinedSecret, dir, back))
			importOK(t, sameTrees(back, dir))
			for _, key := range names(c.list(t, "shared", false, 1000)) {
				if key != "team/work/" {
					t.Errorf("%s was not deleted", key)
				}
			}
		})
	}
}
