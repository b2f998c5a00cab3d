// Package job is what a kind of job is written against.
//
// A Kind is one value: its parameters, the detector that finds work, and the function that does it. That function
// gets an Env, which is the node's view of the cluster, and a Task, through which it reports progress. Whatever else it
// needs, the kind declares in its own package.
// EachBucket, Walk and EachDisk do the paging and the checkpoints; Env.Compute, Env.Transfer and Env.Scratch apply the
// node's limits.
//
// Package xact lists the kinds and schedules their jobs. Package runner calls their work functions.
package job
