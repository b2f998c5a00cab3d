// Package apply brings the settings of a cluster to what a YAML file says, and writes such a file.
//
//	file    ── Parse ──┐
//	                   ├── NewPlan ── Plan.Changes, Plan.Apply
//	cluster ── read ───┴── Export
//
// Both sides become resources: a name, and fields with values in one spelling. Two values are equal if they print the
// same. A kind is one table of fields with the functions that read, check and write its resources.
//
// The package uses only the public APIs, so the server checks permissions and logs each change as usual. A plan is
// not a transaction: after a failure the earlier steps stay, and the next run does the rest.
package apply
