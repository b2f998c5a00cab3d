// Package tolerance computes how many zones, nodes and disks may fail before a bucket loses data. It works on the targets'
// reports of what they hold and does no I/O. docs/internals/redundancy.md defines the figures.
package tolerance
