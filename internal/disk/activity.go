package disk

import (
	"fmt"
	"os"
	"time"

	"golang.org/x/sys/unix"
)

// Activity is what the kernel has counted for a block device. Unlike Work, it includes all users of the device, and
// leaves out what the page cache serves.
type Activity struct {
	Requests int64         // reads and writes that have completed
	Bytes    int64         // of those
	Busy     time.Duration // with at least one request in progress; it wraps after 49 days
	Pending  int64         // requests in progress now

	Discards   int64         // that have completed; they are not among Requests
	Discarding time.Duration // the sum of their durations; Busy includes that time
}

// ActivityOf returns the activity of the disk with a Usage.DeviceID, without waiting for that disk. The result is zero
// if the filesystem has no block device of its own, as with btrfs, ZFS and FUSE.
func ActivityOf(fsys FS, device uint64) Activity {
	if fsys != OS() || unix.Major(device) == 0 {
		return Activity{}
	}
	dir := fmt.Sprintf("/sys/dev/block/%d:%d/", unix.Major(device), unix.Minor(device))
	if _, err := os.Stat(dir + "partition"); err == nil {
		dir += "../" // all partitions wait in one queue
	}
	text, _ := os.ReadFile(dir + "stat") // no text is no activity
	return parseActivity(string(text))
}

// parseActivity reads the fields that Linux describes in Documentation/block/stat.rst.
func parseActivity(text string) Activity {
	const sectorBytes = 512
	const fieldsLeast = 10 // Linux counts discards since 4.18
	var reads, readSectors, writes, writeSectors, pending, busyMillis, discards, discardMillis, unused int64
	fields, _ := fmt.Sscan(text, &reads, &unused, &readSectors, &unused, &writes, &unused, &writeSectors, &unused, &pending, &busyMillis,
		&unused, &discards, &unused, &unused, &discardMillis)
	if fields < fieldsLeast {
		return Activity{}
	}
	return Activity{
		Requests: reads + writes,
		Bytes:    (readSectors + writeSectors) * sectorBytes,
		Busy:     time.Duration(busyMillis) * time.Millisecond,
		Pending:  pending,

		Discards:   discards,
		Discarding: time.Duration(discardMillis) * time.Millisecond,
	}
}
