// Package cutoff keeps a job that deletes by prefix from taking what was written after its request.
//
// The node that accepts the request takes a cutoff, and stores it in the job's parameters. However long the job then waits,
// each delete carries the cutoff as its condition, which the key's home checks under the key's lock.
//
// The cutoff is a stamp, so no clock decides. The objects of a cached bucket have no stamps: a read gives an old object a
// new copy, and a new object may have none. There the cutoff is a second on the backend's own clock.
package cutoff
