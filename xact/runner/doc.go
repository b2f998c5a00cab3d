// Package runner runs the work functions of jobs on this node.
//
// The job table says which leased jobs this node has and which partitioned jobs are running (package xact).
//
//	job table ──► Run ──► a Work for each leased job or part ──► changes under a job.Pass
//	               │             │ progress
//	               └─ Beat ◄─────┘ ──► the primary: every xact.BeatEvery, and at once when something has ended
//
// The scheduler retries a leased job, from the checkpoint in the job table. The runner itself retries a part, restarts it
// when it is stuck, and keeps its cursor on the local disk. Jobs continue while there is no primary. Work that is repeated
// after a lost checkpoint changes nothing the second time.
//
// Goroutines: Run's own, one for heartbeats, one for each leased job and two for each part; all have ended when Run
// returns. Runner.mu guards the lists of jobs and is taken before the lock of a part or a task. None is held over I/O.
package runner
