package diskservice

import (
	"fmt"
	"os"
	"slices"
	"strings"

	"golang.org/x/sys/unix"

	api "github.com/ais/ais/api/client"
	"github.com/ais/ais/mountpath"
)

// mountOf looks a mountpath up in the mount table, without touching its disk. It returns nil if that is not there.
func mountOf(p *mountpath.Path) *api.Mount {
	table, err := os.ReadFile("/proc/self/mountinfo")
	if err != nil {
		return nil
	}
	return findMount(string(table), p.Dir, p.Device())
}

// mountEscapes are those of the mount table.
var mountEscapes = strings.NewReplacer(`\040`, " ", `\011`, "\t", `\012`, "\n", `\134`, `\`)

// findMount returns the innermost mount of a device above a directory. The directory alone would lead to the system's
// disk once its own is unmounted. proc(5) describes the table.
func findMount(table, dir string, device uint64) (found *api.Mount) {
	number := fmt.Sprintf("%d:%d", unix.Major(device), unix.Minor(device))
	for line := range strings.Lines(table) {
		// id parent major:minor root mount-point options [tags...] - type source options
		fields := strings.Fields(line)
		separator := slices.Index(fields, "-")
		if separator < 6 || len(fields) < separator+4 || fields[2] != number {
			continue
		}
		point := mountEscapes.Replace(fields[4])
		above := strings.HasPrefix(dir+"/", strings.TrimSuffix(point, "/")+"/")
		if !above || found != nil && len(found.Point) > len(point) {
			continue
		}
		options := strings.Split(fields[5]+","+fields[separator+3], ",")
		readOnly := slices.Contains(options, "ro") || slices.Contains(options, "emergency_ro") // the latter is ext4's
		found = &api.Mount{Device: mountEscapes.Replace(fields[separator+2]), Point: point, ReadOnly: readOnly}
	}
	return found
}
