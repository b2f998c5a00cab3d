// Package device defines the jobs that block devices need: copying a clone, reclaiming the space of removed snapshots,
// and deleting the chunks of a removed device. The primary starts each when the device's record asks for it.
package device
