// Package xact lists the kinds of jobs (xactions) and decides what becomes of each job.
//
// A job's record is in the job table of the control state (package control), so it outlives both the request that started
// it and the primary. Each kind is a package below this one, written against package job and registered in Bind.
//
//	                                  ┌──────────── job table: control.View ◄──── commands
//	                                  ▼                                              ▲
//	heartbeats of the runners ──► Scheduler.Next ──► the next command that the table lacks
//
// A Leased job has one runner at a time, with a token that grows at every assignment; the Guard of each node admits only
// the newest token. In a Partitioned job every target works on its own part, and the scheduler ends the job when all parts
// have ended. A Fleet job follows the cluster map or a target's disks.
//
// The scheduler is pure: it uses no clock, disk, network or goroutine. docs/internals/jobs.md has the rules and their reasons.
package xact
