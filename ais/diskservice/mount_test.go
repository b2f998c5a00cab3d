package diskservice

import (
	"testing"

	"golang.org/x/sys/unix"

	api "github.com/ais/ais/api/client"
)

func TestFindMount(t *testing.T) {
	const table = `21 1 8:1 / / rw,relatime shared:1 - ext4 /dev/sda1 rw
30 21 8:16 / /srv/disk\0401 rw,noatime shared:2 - ext4 /dev/sdb ro,errors=remount-ro
31 21 8:32 / /srv/d2 rw - xfs /dev/sdc rw
32 21 8:32 / /backup rw - xfs /dev/sdc rw
33 21 8:48 / /srv/d3 rw - ext4 /dev/sdd rw,emergency_ro
`
	for _, c := range []struct {
		dir   string
		minor uint32
		want  api.Mount
	}{
		{"/srv/disk 1/ais", 16, api.Mount{Device: "/dev/sdb", Point: "/srv/disk 1", ReadOnly: true}},
		{"/srv/d2", 32, api.Mount{Device: "/dev/sdc", Point: "/srv/d2"}},
		{"/srv/d3", 48, api.Mount{Device: "/dev/sdd", Point: "/srv/d3", ReadOnly: true}},
		{"/var/lib/ais", 1, api.Mount{Device: "/dev/sda1", Point: "/"}},
		{"/srv/d22", 32, api.Mount{}},
		{"/srv/unmounted", 64, api.Mount{}},
	} {
		var got api.Mount
		if m := findMount(table, c.dir, unix.Mkdev(8, c.minor)); m != nil {
			got = *m
		}
		if got != c.want {
			t.Errorf("%s: got %+v, want %+v", c.dir, got, c.want)
		}
	}
}
