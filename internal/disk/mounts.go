package disk

import (
	"fmt"
	"os"
	"slices"
	"strings"

	"golang.org/x/sys/unix"
)

// Mount is a line of the kernel's mount table.
type Mount struct {
	Source   string // such as /dev/sdb1
	Point    string
	ReadOnly bool

	device string // MAJOR:MINOR
	root   string // the directory of the filesystem that is mounted
	kind   string
}

// MountOf returns the innermost mount of a Usage.DeviceID above a directory, without touching the disk. The directory alone
// would lead to the system's disk once its own is unmounted. A simulated filesystem has no mounts.
func MountOf(fsys FS, dir string, device uint64) (Mount, bool) {
	if fsys != OS() {
		return Mount{}, false
	}
	return deviceMountOf(readMounts(), dir, device)
}

func readMounts() []Mount {
	table, _ := os.ReadFile("/proc/self/mountinfo") // without it there is no mount
	return parseMounts(string(table))
}

var mountEscapes = strings.NewReplacer(`\040`, " ", `\011`, "\t", `\012`, "\n", `\134`, `\`)

// parseMounts reads the format that proc(5) describes:
//
//	id parent major:minor root mount-point options [tags...] - type source options
func parseMounts(table string) (mounts []Mount) {
	for line := range strings.Lines(table) {
		fields := strings.Fields(line)
		separator := slices.Index(fields, "-")
		if separator < 6 || len(fields) < separator+4 {
			continue
		}
		options := strings.Split(fields[5]+","+fields[separator+3], ",")
		readOnly := slices.Contains(options, "ro") || slices.Contains(options, "emergency_ro") // the latter is ext4's
		mounts = append(mounts, Mount{Source: mountEscapes.Replace(fields[separator+2]), Point: mountEscapes.Replace(fields[4]), ReadOnly: readOnly,
			device: fields[2], root: fields[3], kind: fields[separator+1]})
	}
	return mounts
}

func (m Mount) holds(name string) bool {
	return strings.HasPrefix(name+"/", strings.TrimSuffix(m.Point, "/")+"/")
}

// innermost returns the mount that holds dir. Of several at one point, the last covers the others.
func innermost(mounts []Mount, dir string) (found Mount, _ bool) {
	for _, m := range mounts {
		if m.holds(dir) && len(m.Point) >= len(found.Point) {
			found = m
		}
	}
	return found, found.Point != ""
}

func deviceMountOf(mounts []Mount, dir string, device uint64) (Mount, bool) {
	number := fmt.Sprintf("%d:%d", unix.Major(device), unix.Minor(device))
	return innermost(slices.DeleteFunc(mounts, func(m Mount) bool { return m.device != number }), dir)
}

// leafMountOf returns the mount that holds dir. isLeaf is false if there is none, or another is mounted below it.
func leafMountOf(mounts []Mount, dir string) (_ Mount, isLeaf bool) {
	found, ok := innermost(mounts, dir)
	isBelow := func(m Mount) bool { return m.Point != found.Point && found.holds(m.Point) }
	return found, ok && !slices.ContainsFunc(mounts, isBelow)
}
