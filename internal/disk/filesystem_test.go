package disk

import "testing"

func TestFilesystemByMount(t *testing.T) {
	const mountinfo = `21 1 8:1 / / rw,relatime shared:1 - ext4 /dev/sda1 rw
210 21 0:40 /a /disk1 rw shared:2 master:1 - btrfs /dev/sdb rw,subvolid=256,subvol=/a
31 21 0:40 /b /disk\0402 rw - btrfs /dev/sdc rw,subvolid=257,subvol=/b
32 21 0:44 / /disk3 rw - btrfs /dev/sdd rw,subvolid=5,subvol=/
40 21 0:50 / /tank rw - zfs tank rw,xattr
41 40 0:51 / /tank/a rw - zfs tank/ais/a rw,xattr
42 40 0:52 / /old rw - zfs tank@monday ro
43 21 0:53 / /tank2 rw - zfs tank2/a rw,xattr
44 21 0:54 / /cut rw - zfs
`
	for mount, want := range map[string]Filesystem{
		"21": {}, "44": {}, "99": {}, "": {},
		"210": {ID: "btrfs 0:40"}, "31": {ID: "btrfs 0:40"}, "32": {ID: "btrfs 0:44"},
		"40": {"zfs tank", true}, "41": {"zfs tank", true}, "42": {"zfs tank", true}, "43": {"zfs tank2", true},
	} {
		got, found := byMount("pos:\t0\nflags:\t012000000\nmnt_id:\t"+mount+"\nino:\t256\n", mountinfo)
		if got != want || found != (want.ID != "") {
			t.Errorf("mount %q: got %+v, %t, want %+v", mount, got, found, want)
		}
	}
	if got, found := byMount("", ""); found {
		t.Errorf("without /proc: got %+v", got)
	}
}
