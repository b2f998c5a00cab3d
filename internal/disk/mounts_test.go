package disk

import (
	"fmt"
	"testing"

	"golang.org/x/sys/unix"
)

func TestLeafMountOf(t *testing.T) {
	mounts := parseMounts(`1 0 8:1 / / rw - ext4 /dev/sda1 rw
2 1 0:30 / /mnt rw - tmpfs tmpfs rw
3 2 0:31 / /mnt/disk1 rw shared:1 - autofs systemd-1 rw
4 3 8:17 / /mnt/disk1 rw shared:2 - xfs /dev/sdb1 rw
5 1 8:1 /srv/disk2 /my\040disk rw - ext4 /dev/sda1 rw
`)
	for dir, want := range map[string]string{"/mnt/disk1/data": "xfs / on /mnt/disk1", "/my disk": "ext4 /srv/disk2 on /my disk", "/mnt/disk10": "", "/srv": ""} {
		got := ""
		if m, isLeaf := leafMountOf(mounts, dir); isLeaf {
			got = fmt.Sprintf("%s %s on %s", m.kind, m.root, m.Point)
		}
		if got != want {
			t.Errorf("%s: got %q, want %q", dir, got, want)
		}
	}
}

func TestDeviceMountOf(t *testing.T) {
	const table = `21 1 8:1 / / rw,relatime shared:1 - ext4 /dev/sda1 rw
30 21 8:16 / /srv/disk\0401 rw,noatime shared:2 - ext4 /dev/sdb ro,errors=remount-ro
31 21 8:32 / /srv/d2 rw - xfs /dev/sdc rw
32 21 8:32 / /backup rw - xfs /dev/sdc rw
33 21 8:48 / /srv/d3 rw - ext4 /dev/sdd rw,emergency_ro
`
	for _, c := range []struct {
		dir   string
		minor uint32
		want  Mount
	}{
		{"/srv/disk 1/ais", 16, Mount{Source: "/dev/sdb", Point: "/srv/disk 1", ReadOnly: true}},
		{"/srv/d2", 32, Mount{Source: "/dev/sdc", Point: "/srv/d2"}},
		{"/srv/d3", 48, Mount{Source: "/dev/sdd", Point: "/srv/d3", ReadOnly: true}},
		{"/var/lib/ais", 1, Mount{Source: "/dev/sda1", Point: "/"}},
		{"/srv/d22", 32, Mount{}},
		{"/srv/unmounted", 64, Mount{}},
	} {
		m, _ := deviceMountOf(parseMounts(table), c.dir, unix.Mkdev(8, c.minor))
		if got := (Mount{Source: m.Source, Point: m.Point, ReadOnly: m.ReadOnly}); got != c.want {
			t.Errorf("%s: got %+v, want %+v", c.dir, got, c.want)
		}
	}
}
