package hdd

import "time"

// Counts is the work that disks have done.
type Counts struct {
	Seeks        int64
	Flushes      int64 // only those that follow a write
	ReadBytes    int64
	WrittenBytes int64
	Head         time.Duration // what the work takes on a healthy disk, whatever the disk's slowness
}

// Plus returns the sum.
func (c Counts) Plus(other Counts) Counts {
	c.Seeks += other.Seeks
	c.Flushes += other.Flushes
	c.ReadBytes += other.ReadBytes
	c.WrittenBytes += other.WrittenBytes
	c.Head += other.Head
	return c
}

// Since returns the work that was done after an earlier reading.
func (c Counts) Since(earlier Counts) Counts {
	c.Seeks -= earlier.Seeks
	c.Flushes -= earlier.Flushes
	c.ReadBytes -= earlier.ReadBytes
	c.WrittenBytes -= earlier.WrittenBytes
	c.Head -= earlier.Head
	return c
}
