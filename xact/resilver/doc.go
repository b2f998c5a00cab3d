// Package resilver is the job that moves data among the disks of a target.
package resilver
