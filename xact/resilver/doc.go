// Package resilver is the job that moves data among the disks of a target.
//
// A target moves slots by itself while Allowed says so. It creates a job for a run that has none, and adds its figures
// to the job's record when it is done.
package resilver
